namespace Orchestrator.Runtime.Consoles;

/// <summary>An attach session whose files are in this process, whichever process is the container's parent.</summary>
public sealed class AttachSession : IAttachSession
{
    private readonly Stream? input;
    private readonly Func<Task> markInputFinal;
    private readonly Func<int, int, Task> resize;
    private readonly Func<ValueTask> leave;
    private bool used;

    /// <param name="files">The session closes them.</param>
    /// <param name="loop">Waits until the files are ready.</param>
    /// <param name="markInputFinal">Notifies the runtime that closing this input ends it.</param>
    /// <param name="resize">Sets the terminal's size.</param>
    /// <param name="leave">Notifies the runtime that the session has ended.</param>
    public AttachSession(SessionFiles files, EventLoop loop, Func<Task> markInputFinal, Func<int, int, Task> resize, Func<ValueTask> leave)
    {
        input = files.Input is { } writer ? new ConsoleStream(writer, writes: true, loop) : null;
        Output = new ConsoleStream(files.Output, writes: false, loop);
        Error = files.Error is { } error ? new ConsoleStream(error, writes: false, loop) : null;
        this.markInputFinal = markInputFinal;
        this.resize = resize;
        this.leave = leave;
    }

    public Stream? Input
    {
        get
        {
            used = true;
            return input;
        }
    }

    public Stream Output { get; }

    public Stream? Error { get; }

    public Task ResizeAsync(int rows, int columns) => resize(rows, columns);

    /// <summary>Sets a terminal's size for a session, which does nothing without a terminal.</summary>
    public static async Task ResizeQuietlyAsync(IRuntime runtime, string id, int rows, int columns)
    {
        try
        {
            await runtime.ResizeAsync(id, rows, columns, CancellationToken.None);
        }
        catch (RuntimeException)
        {
            // The container has no terminal, or has ended.
        }
    }

    public async Task CloseInputAsync()
    {
        if (input is not { CanWrite: true })
            return;
        await markInputFinal();
        await input.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (used)
            await CloseInputAsync();
        if (input is not null)
            await input.DisposeAsync();
        await Output.DisposeAsync();
        if (Error is not null)
            await Error.DisposeAsync();
        await leave();
    }
}
