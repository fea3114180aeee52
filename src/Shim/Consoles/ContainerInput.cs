using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Consoles;

namespace Orchestrator.Shim.Consoles;

/// <summary>
/// A container's input: the writing end of its stdin, or its terminal. Used on the event loop's thread, except for <see cref="Duplicate"/>.
/// </summary>
internal sealed class ContainerInput(SafeFileHandle target, bool once)
{
    private readonly TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<Action> waiting = [];
    private ulong token;

    /// <summary>
    /// Completes when the input is closed or the container has ended. A process that holds a duplicate has to close it then.
    /// </summary>
    internal Task Released => released.Task;

    internal bool Closed => target.IsClosed;

    /// <summary>Returns a duplicate of the descriptor; null when it is closed. May be called on any thread.</summary>
    internal SafeFileHandle? Duplicate()
    {
        try
        {
            return Fifo.Duplicate(target);
        }
        catch (ObjectDisposedException)
        {
            return null;
        }
    }

    /// <summary>Returns the number of bytes written, -1 when the container accepts none now, or <see cref="Fifo.NoReader"/>.</summary>
    internal int Write(ReadOnlySpan<byte> bytes) => Closed ? Fifo.NoReader : Fifo.Write(target, bytes);

    /// <summary>Calls <paramref name="ready"/> once, when the input is writable or the container no longer reads.</summary>
    internal void WhenReady(EventLoop loop, Action ready)
    {
        waiting.Add(ready);
        if (token == 0)
            token = loop.Watch(target, () => Wake(loop), writing: true);
    }

    /// <summary>Called when a session has ended its input. Closes the container's stdin if it is meant for one session only.</summary>
    internal void SessionEnded(EventLoop loop)
    {
        if (once)
            Close(loop);
    }

    internal void Close(EventLoop loop)
    {
        if (Closed)
            return;
        if (token != 0)
            loop.Unwatch(target, token);
        token = 0;
        target.Dispose();
        released.TrySetResult();
        Resume();
    }

    private void Wake(EventLoop loop)
    {
        loop.Unwatch(target, token);
        token = 0;
        Resume();
    }

    private void Resume()
    {
        var ready = waiting.ToArray();
        waiting.Clear();
        foreach (var one in ready)
            one();
    }
}
