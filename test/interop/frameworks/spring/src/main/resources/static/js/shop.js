document.title = 'release-0';
