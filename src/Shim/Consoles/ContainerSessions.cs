using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Runtime.Consoles;
using Orchestrator.Runtime.State;

namespace Orchestrator.Shim.Consoles;

/// <summary>
/// The sessions that are attached to a container's own stdio, from before its start until its end. Used only on the event loop's thread.
/// </summary>
internal sealed class ContainerSessions(string spillDirectory, Action<string> gaveUp)
{
    private const int PipeSize = 1 << 20;

    private readonly Dictionary<int, Session> all = [];
    private int lastId;
    private ProcessSettings? settings; // null: the container has not started
    private ContainerInput? input;

    /// <summary>The container's input, if it has one.</summary>
    internal ContainerInput? Input => input;

    internal bool IsEmpty => all.Count == 0;

    /// <summary>Called when a session that was behind may no longer be.</summary>
    internal Action? CaughtUp { get; set; }

    /// <summary>Whether output of the stream waits for a session. See <see cref="Write"/> for its number.</summary>
    internal bool IsBehind(int stream) => all.Values.Any(session => (stream == 0 ? session.Output : session.Error)?.IsBehind == true);

    /// <summary>Opens a session. It gets the output from now on, or from the first byte if the container has not started.</summary>
    internal SessionFiles Open(EventLoop loop)
    {
        var terminal = settings?.Terminal ?? false;
        var hasInput = settings is null || input is { Closed: false };
        var (inputReader, inputWriter) = hasInput ? Pipe(oursReads: true) : default;
        var (outputReader, outputWriter) = Pipe(oursReads: false);
        var (errorReader, errorWriter) = terminal ? default : Pipe(oursReads: false);
        var session = new Session(
            inputReader is null ? null : new SessionInput(inputReader),
            new SessionOutput(outputWriter!, spillDirectory, gaveUp, OnCaughtUp),
            errorWriter is null ? null : new SessionOutput(errorWriter, spillDirectory, gaveUp, OnCaughtUp));
        all.Add(++lastId, session);
        if (settings is not null)
            session.Input?.Begin(loop, input);
        return new SessionFiles { Id = lastId, Input = inputWriter, Output = outputReader!, Error = errorReader };
    }

    /// <summary>Called when the container has started.</summary>
    internal void Begin(EventLoop loop, ProcessSettings container, ContainerInput? containerInput)
    {
        settings = container;
        input = containerInput;
        foreach (var session in all.Values)
        {
            session.Input?.Begin(loop, containerInput);
            if (container.Terminal)
                session.Error?.End(loop);
        }
    }

    /// <summary>Passes output on to the sessions. Stream 0 is the container's stdout or terminal, 1 its stderr.</summary>
    internal void Write(EventLoop loop, int stream, ReadOnlySpan<byte> bytes)
    {
        if (all.Count == 0)
            return;
        foreach (var session in all.Values)
            (stream == 0 ? session.Output : session.Error)?.Write(loop, bytes);
    }

    /// <summary>Marks that the session's input ends when its pipe is closed.</summary>
    internal void MarkInputFinal(int id)
    {
        if (all.TryGetValue(id, out var session))
            session.Input?.MarkFinal();
    }

    /// <summary>Called when the session stops reading. What it has written still reaches the container.</summary>
    internal void Leave(EventLoop loop, int id)
    {
        if (!all.Remove(id, out var session))
            return;
        session.Output.Close(loop);
        session.Error?.Close(loop);
        if (settings is null)
            session.Input?.Close(loop);
    }

    /// <summary>Called when the container has ended and all of its output has been read.</summary>
    internal void Finish(EventLoop loop)
    {
        input?.Close(loop);
        foreach (var session in all.Values)
        {
            session.Output.End(loop);
            session.Error?.End(loop);
            session.Input?.Close(loop);
        }
    }

    /// <summary>Creates a pipe. Both ends are non-blocking, because the session's process also reads and writes by events.</summary>
    private static (SafeFileHandle? Reader, SafeFileHandle? Writer) Pipe(bool oursReads)
    {
        var (reader, writer) = KernelFile.Pipe();
        Fifo.SetNonBlocking(reader, KernelFile.ReadOnly);
        Fifo.SetNonBlocking(writer, KernelFile.WriteOnly);
        if (!oursReads)
            Fifo.Enlarge(writer, PipeSize);
        return (reader, writer);
    }

    private void OnCaughtUp() => CaughtUp?.Invoke();

    private sealed record Session(SessionInput? Input, SessionOutput Output, SessionOutput? Error);
}
