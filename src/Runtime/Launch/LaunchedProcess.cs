using System.Collections.Immutable;
using Microsoft.Win32.SafeHandles;

namespace Orchestrator.Runtime.Launch;

/// <summary>A child whose program has been executed. The owner waits for it and closes the descriptor.</summary>
public sealed record LaunchedProcess(int Pid, SafeFileHandle PidFd);

/// <summary>The way in which a launched process gets the memory of its launch program: shared or copied.</summary>
public enum LaunchMemory
{
    /// <summary>The process uses this one's memory, and the launching thread waits until it has executed its program.</summary>
    Shared,

    /// <summary>The process gets a copy, and may wait longer than this one lives. Only the results are shared.</summary>
    Copied,
}

/// <summary>A launch program failed at a step. Its process has ended.</summary>
public sealed class LaunchFailedException(LaunchStep step, int errno, ImmutableDictionary<string, long> results)
    : Exception($"{step.Name}: {new System.ComponentModel.Win32Exception(errno).Message}")
{
    public LaunchStep Step { get; } = step;

    public int Errno { get; } = errno;

    /// <summary>The results kept before the failure, by name. The result of a failed call is minus its errno.</summary>
    public ImmutableDictionary<string, long> Results { get; } = results;
}
