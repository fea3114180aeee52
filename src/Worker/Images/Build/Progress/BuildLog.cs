using System.Text;

namespace Orchestrator.Worker.Images.Build.Progress;

/// <summary>
/// The text output of a build. Stages are built at the same time, and their output is shown in order: that of the first unfinished stage at
/// once, and that of later ones when the earlier ones have finished.
/// </summary>
internal sealed class BuildLog(Action<string> write)
{
    private readonly Action<string> write = write;
    private readonly Lock gate = new();
    private readonly List<Part> parts = [];

    /// <summary>A part whose text comes after that of the parts that were opened before.</summary>
    internal Part Open()
    {
        var part = new Part(this);
        lock (gate)
            parts.Add(part);
        return part;
    }

    /// <summary>One stage's text, until it is disposed.</summary>
    internal sealed class Part(BuildLog log) : IDisposable
    {
        private readonly StringBuilder waiting = new();
        private bool ended;

        internal void Write(string text)
        {
            lock (log.gate)
            {
                if (log.parts.Count > 0 && log.parts[0] == this)
                    log.write(text);
                else
                    waiting.Append(text);
            }
        }

        public void Dispose()
        {
            lock (log.gate)
            {
                ended = true;
                while (log.parts.Count > 0 && log.parts[0].ended)
                {
                    log.parts.RemoveAt(0);
                    if (log.parts.Count > 0 && log.parts[0].waiting.Length > 0)
                    {
                        log.write(log.parts[0].waiting.ToString());
                        log.parts[0].waiting.Clear();
                    }
                }
            }
        }
    }
}
