using Orchestrator.Runtime;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Execs;

/// <summary>An additional program in a container. It is created, started at most once, and remembered for a while after its end.</summary>
internal sealed class Exec(string id, string containerId, ExecCreateRequest request)
{
    private readonly TaskCompletionSource released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource startTried = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource done = new();
    private volatile ExecState state = new(ExecStage.Created);
    private int begun;

    internal string Id { get; } = id;

    internal string ContainerId { get; } = containerId;

    internal ExecCreateRequest Request { get; } = request;

    /// <summary>The start of the container's run to which the exec belongs.</summary>
    internal DateTimeOffset? RunStartedAt { get; init; }

    /// <summary>A client has asked for it. Checks and hooks are part of the container's own work, and are no consoles.</summary>
    internal bool IsConsole { get; init; }

    /// <summary>The current state, which is immutable.</summary>
    internal ExecState State => state;

    /// <summary>The running program's stdio, from its start on.</summary>
    internal IExecSession? Session { get; private set; }

    /// <summary>Null until the program has started.</summary>
    internal DateTimeOffset? StartedAt { get; private set; }

    /// <summary>Completes when no client reads the output any more. From then on the output is discarded.</summary>
    internal Task Released => released.Task;

    /// <summary>True for the first call only, because an exec can be started only once.</summary>
    internal bool TryBegin() => Interlocked.Exchange(ref begun, 1) == 0;

    internal void Started(IExecSession session, DateTimeOffset at)
    {
        (Session, StartedAt) = (session, at);
        state = new ExecState(ExecStage.Running, session.Pid);
        startTried.TrySetResult();
    }

    /// <summary>Completes when the program runs, or could not be started.</summary>
    internal Task StartTried => startTried.Task;

    /// <summary>
    /// Completes when the exit code is known. Code that awaits it continues on the thread that reports the exit, so it must be short.
    /// </summary>
    internal Task Done => done.Task;

    internal void Ended(int exitCode, DateTimeOffset at)
    {
        state = new ExecState(ExecStage.Ended, state.Pid, exitCode, at);
        startTried.TrySetResult();
        done.TrySetResult();
    }

    internal void Release() => released.TrySetResult();

    /// <summary>The exec as the Engine API shows it.</summary>
    internal ExecInspect Inspect()
    {
        var now = state;
        return new ExecInspect
        {
            Id = Id,
            Running = now.Stage == ExecStage.Running,
            ExitCode = now.ExitCode,
            Pid = now.Pid,
            ContainerId = ContainerId,
            OpenStdin = Request.AttachStdin,
            OpenStdout = Request.AttachStdout,
            OpenStderr = Request.AttachStderr,
            CanRemove = now.Stage == ExecStage.Ended,
            DetachKeys = Request.DetachKeys ?? "",
            ProcessConfig = new ExecProcess
            {
                Tty = Request.Tty,
                Entrypoint = Request.Cmd[0],
                Arguments = [.. Request.Cmd.Skip(1)],
                Privileged = Request.Privileged,
                User = Request.User,
            },
        };
    }
}

/// <summary>The position of an exec in its lifecycle, from creation to the end of its process.</summary>
internal enum ExecStage
{
    Created,
    Running,
    Ended,
}

/// <summary>The state of an exec.</summary>
/// <param name="Pid">The process id on the host; 0 until the program has started.</param>
/// <param name="ExitCode">Null before its end.</param>
/// <param name="EndedAt">Null before its end.</param>
internal sealed record ExecState(ExecStage Stage, int Pid = 0, int? ExitCode = null, DateTimeOffset? EndedAt = null);
