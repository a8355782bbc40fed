/** What the start page says about Troupe itself: its name, how to install it, and where its docs are. */

/** The pages of the docs that the site has as text, by the names that `cli/build/site.mjs` gives them. */
const firstPages = {
  install: 'Install',
  check: 'Check your application',
  'first-cluster': 'Your first cluster',
  'first-story': 'Your first story',
  'first-replay': 'Your first replay',
};

/** Draws the name, with links to the sections below the cluster. */
export function SiteName() {
  return (
    <nav class="start-name" aria-label="Troupe">
      <b>Troupe</b>
      <SectionLink id="install">Install</SectionLink>
      <SectionLink id="docs">Docs</SectionLink>
    </nav>
  );
}

/** The address names the run, so the link leaves it as it is. */
function SectionLink({ id, children }: { readonly id: string; readonly children: string }) {
  const show = (event: Event) => {
    event.preventDefault();
    const section = document.getElementById(id);
    section?.focus({ preventScroll: true });
    section?.scrollIntoView({ block: 'center' });
  };
  return (
    <a href={`#${id}`} onClick={show}>
      {children}
    </a>
  );
}

/** Draws the sections on the installation and the docs. */
export function About() {
  return (
    <div class="start-about">
      <section id="install" tabIndex={-1}>
        <h2>Install Troupe</h2>
        <p>The command runs the same cluster on your machine. In a checkout, with Node 20.19 or newer:</p>
        <pre>
          <code>{'npm ci\nnpm install -g .\ntroupe run guestbook'}</code>
        </pre>
      </section>
      <section id="docs" tabIndex={-1}>
        <h2>Docs</h2>
        <p>
          The whole manual comes with Troupe, and starts at <code>docs/README.md</code>. Its first pages, as plain text:
        </p>
        <ul>
          {Object.entries(firstPages).map(([name, title]) => (
            <li key={name}>
              <a href={`docs-${name}.txt`}>{title}</a>
            </li>
          ))}
        </ul>
      </section>
    </div>
  );
}
