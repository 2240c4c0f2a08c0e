setup: |
  apply_shop Hello
  shoal backup drill --controller
