import './style.css';

document.title = 'release-0';
