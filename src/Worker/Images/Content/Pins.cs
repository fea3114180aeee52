namespace Orchestrator.Worker.Images.Content;

/// <summary>
/// Pins that protect content from garbage collection while running operations need it and nothing on disk refers to it yet. The deletion of
/// unused content holds <see cref="Gate"/> while it checks and deletes, and an operation pins content under the same lock before it checks
/// whether the content exists.
/// </summary>
internal sealed class Pins
{
    private readonly Dictionary<string, int> counts = new(StringComparer.Ordinal);

    internal Lock Gate { get; } = new();

    internal Scope Open() => new(this);

    /// <summary>Call with <see cref="Gate"/> held.</summary>
    internal bool IsPinned(string digest) => counts.ContainsKey(digest);

    /// <summary>The pins of one operation.</summary>
    internal sealed class Scope(Pins pins) : IDisposable
    {
        private readonly HashSet<string> mine = new(StringComparer.Ordinal);

        internal void Add(string digest)
        {
            lock (pins.Gate)
            {
                if (mine.Add(digest))
                    pins.counts[digest] = pins.counts.GetValueOrDefault(digest) + 1;
            }
        }

        public void Dispose()
        {
            lock (pins.Gate)
            {
                foreach (var digest in mine)
                {
                    if (--pins.counts[digest] == 0)
                        pins.counts.Remove(digest);
                }
                mine.Clear();
            }
        }
    }
}
