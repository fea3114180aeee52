using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Runtime.Wire;

/// <summary>The shim's operations on containers.</summary>
public static class ContainerOperations
{
    public const string ServiceName = "containers";
    public const string Start = "start";
    public const string Signal = "signal";
    public const string Delete = "delete";
    public const string List = "list";
    public const string Exits = "exits";
    public const string Pause = "pause";
    public const string Resume = "resume";
    public const string Update = "update";
    public const string Usage = "usage";
    public const string Processes = "processes";
    public const string OutOfMemory = "out-of-memory";
    public const string Attach = "attach";
    public const string MarkInputFinal = "mark-input-final";
    public const string Resize = "resize";
    public const string HoldInput = "hold-input";
    public const string Exec = "exec";
    public const string SignalExec = "signal-exec";
}

/// <summary>The daemon's request to the shim to signal a container; calls that only name a container use it with signal 0.</summary>
public sealed record SignalRequest(string Id, int Number);

/// <summary>The daemon's request to the shim to change a container's resource limits.</summary>
public sealed record UpdateRequest(string Id, OciResources Resources);

/// <summary>The reply to any operation: a failure, or the operation's result.</summary>
public sealed record RuntimeReply
{
    public string? Failure { get; init; }
    public int FailureExitCode { get; init; }
    public StartedContainer? Started { get; init; }
    public IReadOnlyList<ContainerRecord>? Containers { get; init; }
    public ContainerExit? Exit { get; init; }
    public ExecStarted? Exec { get; init; }
    public SessionOpened? Session { get; init; }
    public IReadOnlyList<string>? Warnings { get; init; }
    public ContainerUsage? Usage { get; init; }
    public string? OutOfMemory { get; init; }
    public IReadOnlyList<int>? Processes { get; init; }
}

/// <summary>The daemon's request to the shim to mark the input of one stdio session of a container as final.</summary>
public sealed record StdioSessionRequest(string Id, int Session);

/// <summary>The daemon's request to the shim to resize a container's terminal.</summary>
public sealed record ResizeRequest(string Id, int Rows, int Columns);

/// <summary>Sent with the session's files: input if there is one, output, error if there is one.</summary>
public sealed record SessionOpened(int Id, bool Input, bool Error);

/// <summary>The daemon's request to the shim to start a further process in a running container.</summary>
public sealed record ExecRequest(string Id, ExecLaunch Launch);

/// <summary>The daemon's request to the shim to signal the process of an exec.</summary>
public sealed record ExecSignalRequest(string Id, string ExecId, int Number);

/// <summary>Sent with the files that the launch asked for, in this order: terminal, or input, output, error.</summary>
public sealed record ExecStarted(int Pid);

[JsonTypes(
    typeof(LaunchRequest), typeof(SignalRequest), typeof(ExecRequest), typeof(StdioSessionRequest), typeof(ResizeRequest),
    typeof(ExecSignalRequest), typeof(UpdateRequest), typeof(RuntimeReply), Options = JsonOptions.CamelCase | JsonOptions.OmitNull)]
public static partial class RuntimeJson;
