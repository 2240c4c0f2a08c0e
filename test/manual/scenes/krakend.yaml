skip:
  shoal package add: needs KrakenD's package
