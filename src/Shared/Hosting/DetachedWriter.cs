using System.Text;

namespace Orchestrator.Shared.Hosting;

/// <summary>
/// Writes a log on a thread of its own, so that a file or a journal on a hung disk stops no loop that logs. While the target responds, a
/// call returns when its text is written, and a crash loses no line. Thread-safe.
/// </summary>
public sealed class DetachedWriter : TextWriter
{
    /// <summary>The number of texts that wait for a target that hangs.</summary>
    internal const int MaxWaiting = 1000;

    private const int StackSize = 256 * 1024;
    private const int TimeoutMilliseconds = 250;

    private readonly TextWriter target;

    /// <summary>The first text is being written. The queue is also the lock of all fields.</summary>
    private readonly Queue<string> waiting = new();
    private Exception? failure;
    private bool isDisposed;

    public DetachedWriter(TextWriter target)
    {
        this.target = target;
        new Thread(Run, StackSize) { IsBackground = true, Name = "log" }.Start();
    }

    public override Encoding Encoding => target.Encoding;

    public override void Write(char value) => Write(value.ToString());

    /// <exception cref="IOException">The target has refused the text, or too many texts wait for it.</exception>
    public override void Write(string? value)
    {
        lock (waiting)
        {
            ObjectDisposedException.ThrowIf(isDisposed, this);
            if (waiting.Count == MaxWaiting)
                throw new IOException("the log takes no writes");
            waiting.Enqueue(value ?? "");
            Monitor.PulseAll(waiting);

            // Only the first caller waits for a target that hangs.
            if (waiting.Count == 1 && WaitUntilWritten() && failure is { } refusal)
                throw new IOException(refusal.Message, refusal);
        }
    }

    public override void Flush()
    {
        lock (waiting)
            WaitUntilWritten();
    }

    protected override void Dispose(bool disposing)
    {
        lock (waiting)
        {
            isDisposed = true;
            Monitor.PulseAll(waiting);
        }

        base.Dispose(disposing);
    }

    private bool WaitUntilWritten()
    {
        while (waiting.Count > 0)
        {
            if (!Monitor.Wait(waiting, TimeoutMilliseconds))
                return false;
        }

        return true;
    }

    private void Run()
    {
        while (Next() is { } text)
        {
            Exception? refusal = null;
            try
            {
                target.Write(text);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
            {
                refusal = e;
            }

            lock (waiting)
            {
                failure = refusal;
                waiting.Dequeue();
                Monitor.PulseAll(waiting);
            }
        }
    }

    private string? Next()
    {
        lock (waiting)
        {
            while (waiting.Count == 0 && !isDisposed)
                Monitor.Wait(waiting);
            return waiting.TryPeek(out var text) ? text : null;
        }
    }
}
