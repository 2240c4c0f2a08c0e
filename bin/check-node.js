const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 20 || (major === 20 && minor < 20)) {
  process.stderr.write(`Shoal needs Node 20.20 or newer; this is ${process.versions.node}.\n`);
  process.exit(1);
}
if (process.platform === 'win32') {
  process.stderr.write(
    'Shoal doesn\'t run on Windows itself. Use WSL: run "wsl --install", and repeat this there.\n',
  );
  process.exit(1);
}
