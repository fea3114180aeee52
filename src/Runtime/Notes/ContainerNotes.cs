using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Orchestrator.Linux;

namespace Orchestrator.Runtime.Notes;

/// <summary>
/// The state files of a container, with the facts that the next shim needs and the kernel does not know. Each file is written once, in the
/// directory of the container's FIFOs. Only the kernel knows whether the container runs. A file that cannot be read was being written when
/// the shim died.
/// </summary>
public sealed class ContainerNotes(string directory)
{
    private string LaunchPath => Path.Combine(directory, "launch.json");

    private string StartedPath => Path.Combine(directory, "started.json");

    private string ExitPath => Path.Combine(directory, "exit.json");

    public LaunchNote? Launch => Read(LaunchPath, NoteJson.Default.LaunchNote);

    public StartedNote? Started => Read(StartedPath, NoteJson.Default.StartedNote);

    public ContainerExit? Exit => Read(ExitPath, NoteJson.Default.ContainerExit);

    /// <summary>Written before anything is created for the container.</summary>
    public void Write(LaunchNote note) =>
        File.WriteAllBytes(LaunchPath, JsonSerializer.SerializeToUtf8Bytes(note, NoteJson.Default.LaunchNote));

    /// <summary>
    /// Written when the container's program has been executed. From now on the next shim takes the container over; before that it removes
    /// it as a leftover.
    /// </summary>
    public void Write(StartedNote note) =>
        File.WriteAllBytes(StartedPath, JsonSerializer.SerializeToUtf8Bytes(note, NoteJson.Default.StartedNote));

    /// <summary>Written when the container's status has been collected, because the kernel reports it only once.</summary>
    public void Write(ContainerExit exit) =>
        File.WriteAllBytes(ExitPath, JsonSerializer.SerializeToUtf8Bytes(exit, NoteJson.Default.ContainerExit));

    /// <summary>
    /// Removes the directory. The started record is deleted first, so that at every moment the container is either complete or a leftover.
    /// </summary>
    public void Delete()
    {
        File.Delete(StartedPath);
        Directory.Delete(directory, recursive: true);
    }

    private static T? Read<T>(string path, JsonTypeInfo<T> type) where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), type);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException or JsonException)
        {
            return null;
        }
    }
}

/// <summary>The state file of a container that is about to be launched.</summary>
public sealed record LaunchNote
{
    public required string Id { get; init; }
    public required string CgroupsPath { get; init; }
    public required LogTarget Log { get; init; }

    /// <summary>Without the filter if it is the default one.</summary>
    public Traits Traits { get; init => field = value ?? new Traits(); } = new();

    /// <summary>If the container has the default filter, the capabilities for which it is compiled.</summary>
    public ImmutableArray<string>? DefaultFilterFor { get; init; }

    public static LaunchNote Of(LaunchRequest request, string cgroupsPath, Traits traits)
    {
        var own = request.Spec.Linux.Seccomp is not null || traits.Filter is null;
        return new LaunchNote
        {
            Id = request.Id,
            CgroupsPath = cgroupsPath,
            Log = request.Log,
            Traits = own ? traits : traits with { Filter = null },
            DefaultFilterFor = own ? null : request.Spec.Process.Capabilities?.Bounding ?? [],
        };
    }
}

/// <summary>The state file that identifies a started container's first process.</summary>
/// <param name="Pid">The process's pid on the host.</param>
/// <param name="StartTime">See <see cref="ProcessStat.StartTime"/>.</param>
/// <param name="StartedAt">The start time that the runtime reported.</param>
public sealed record StartedNote(int Pid, ulong StartTime, DateTimeOffset StartedAt);

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(LaunchNote))]
[JsonSerializable(typeof(StartedNote))]
[JsonSerializable(typeof(ContainerExit))]
[JsonSerializable(typeof(ImmutableArray<string>))]
public sealed partial class NoteJson : JsonSerializerContext;
