using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Runtime.State;

/// <summary>
/// The state files of a container, with the facts that the next shim needs and the kernel does not know. Each file is written once, in the
/// directory of the container's FIFOs. Only the kernel knows whether the container runs. A file that cannot be read was being written when
/// the shim died.
/// </summary>
public sealed class ContainerStateFiles(string directory)
{
    private string LaunchPath => Path.Combine(directory, "launch.json");

    private string StartedPath => Path.Combine(directory, "started.json");

    private string ExitPath => Path.Combine(directory, "exit.json");

    private string SuspendedPath => Path.Combine(directory, "suspended");

    /// <summary>While the shim keeps the container frozen for a volume: whether its user has paused it too. Else null.</summary>
    public bool? WasPausedWhenSuspended => File.Exists(SuspendedPath) ? new FileInfo(SuspendedPath).Length > 0 : null;

    public LaunchRecord? Launch => Read(LaunchPath, StateFileJson.LaunchRecord);

    public StartedRecord? Started => Read(StartedPath, StateFileJson.StartedRecord);

    public ContainerExit? Exit => Read(ExitPath, StateFileJson.ContainerExit);

    /// <summary>Written before anything is created for the container.</summary>
    public void Write(LaunchRecord entry) =>
        File.WriteAllBytes(LaunchPath, StateFileJson.LaunchRecord.Write(entry));

    /// <summary>
    /// Written when the container's program has been executed. From now on the next shim takes the container over; before that it removes
    /// it as a leftover.
    /// </summary>
    public void Write(StartedRecord entry) =>
        File.WriteAllBytes(StartedPath, StateFileJson.StartedRecord.Write(entry));

    /// <summary>Written when the container's status has been collected, because the kernel reports it only once.</summary>
    public void Write(ContainerExit exit) =>
        File.WriteAllBytes(ExitPath, StateFileJson.ContainerExit.Write(exit));

    /// <summary>Written before the shim freezes the container for a volume. Unlike the other files, it changes and is deleted.</summary>
    public void WriteSuspended(bool isPaused) => File.WriteAllText(SuspendedPath, isPaused ? "paused" : "");

    public void DeleteSuspended() => File.Delete(SuspendedPath);

    /// <summary>
    /// Removes the directory. The started record is deleted first, so that at every moment the container is either complete or a leftover.
    /// </summary>
    public void Delete()
    {
        File.Delete(StartedPath);
        Directory.Delete(directory, recursive: true);
    }

    private static T? Read<T>(string path, JsonType<T> type) where T : class
    {
        try
        {
            return type.Read(File.ReadAllBytes(path));
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException or JsonException)
        {
            return null;
        }
    }
}

/// <summary>The state file of a container that is about to be launched.</summary>
public sealed record LaunchRecord
{
    public required string Id { get; init; }
    public required string CgroupsPath { get; init; }
    public required LogTarget Log { get; init; }

    /// <summary>Without the filter if it is the default one.</summary>
    [JsonPropertyName("Traits")]
    public ProcessSettings Settings { get; init => field = value ?? new ProcessSettings(); } = new();

    /// <summary>If the container has the default filter, the capabilities for which it is compiled.</summary>
    public ImmutableArray<string>? DefaultFilterFor { get; init; }

    public static LaunchRecord From(LaunchRequest request, string cgroupsPath, ProcessSettings settings)
    {
        var own = request.Spec.Linux.Seccomp is not null || settings.Filter is null;
        return new LaunchRecord
        {
            Id = request.Id,
            CgroupsPath = cgroupsPath,
            Log = request.Log,
            Settings = own ? settings : settings with { Filter = null },
            DefaultFilterFor = own ? null : request.Spec.Process.Capabilities?.Bounding ?? [],
        };
    }
}

/// <summary>The state file that identifies a started container's first process.</summary>
/// <param name="Pid">The process's pid on the host.</param>
/// <param name="StartTime">See <see cref="ProcessStat.StartTime"/>.</param>
/// <param name="StartedAt">The start time that the runtime reported.</param>
public sealed record StartedRecord(int Pid, ulong StartTime, DateTimeOffset StartedAt);

[JsonTypes(
    typeof(LaunchRecord), typeof(StartedRecord), typeof(ContainerExit), typeof(ImmutableArray<string>), Options = JsonOptions.OmitNull)]
public static partial class StateFileJson;
