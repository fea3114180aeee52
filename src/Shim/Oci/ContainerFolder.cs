using System.Text.Json;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Shim.Oci;

/// <summary>The folder of one container below <c>--root</c>, which outlives every single command.</summary>
internal sealed class ContainerFolder
{
    private const uint OwnerOnly = 0x1c0;

    private readonly string path;

    /// <param name="root">The value of <c>--root</c>.</param>
    internal ContainerFolder(string root, string id)
    {
        if (id.Length is 0 or > 1024 || id is "." or ".." || !id.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '+' or '-' or '.'))
            throw new RuntimeException($"invalid container ID format: '{id}' may contain only letters, digits, _, +, - and .");
        Id = id;
        path = Path.Combine(root, id);
    }

    internal string Id { get; }

    /// <summary>A byte in this FIFO lets the container execute its program. It is there until <c>start</c>.</summary>
    internal string GatePath => Path.Combine(path, "start.fifo");

    private string StatePath => Path.Combine(path, "state.json");

    internal void Make()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        if (!KernelFile.MakeDirectory(path, OwnerOnly))
            throw new RuntimeException($"container with given ID already exists: {Id}");
    }

    /// <summary>Another command sees the old state or the new one, never a part.</summary>
    internal void Save(SavedContainer container) =>
        AtomicFile.ReplaceUnsynced(StatePath, SavedJson.SavedContainer.Write(container));

    /// <summary>Null when there is no such container.</summary>
    internal SavedContainer? Find()
    {
        try
        {
            return SavedJson.SavedContainer.Read(File.ReadAllBytes(StatePath));
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (JsonException error)
        {
            throw new RuntimeException($"{StatePath} is damaged: {error.Message}", error);
        }
    }

    /// <exception cref="RuntimeException">There is no such container.</exception>
    internal SavedContainer Load() => Find() ?? throw new RuntimeException($"container \"{Id}\" does not exist");

    internal OciStatus Status(SavedContainer container, Cgroup cgroup) =>
        ProcessStat.Read(container.Pid) is not { Ended: false } stat || stat.StartTime != container.StartTime ? OciStatus.Stopped
        : File.Exists(GatePath) ? OciStatus.Created
        : cgroup.IsFrozen ? OciStatus.Paused
        : OciStatus.Running;

    internal static Cgroup CgroupOf(CgroupLayout layout, SavedContainer container) =>
        Cgroup.Adopt(CgroupPlan.For(layout, container.CgroupsPath, new OciResources()));

    internal void Delete()
    {
        if (Directory.Exists(path))
            Directory.Delete(path, recursive: true);
    }
}
