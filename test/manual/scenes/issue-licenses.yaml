skip:
  npm run package: builds the packages
