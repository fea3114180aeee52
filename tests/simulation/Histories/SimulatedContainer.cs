using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Histories;
using Orchestrator.Tests.Histories.Model;
using Orchestrator.Tests.Histories.Site;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>A container is its mounts. Each is an open descriptor, which keeps its file through a rename as a bind mount does.</summary>
internal sealed class SimulatedContainer(ServiceTask task, ContainerCreateRequest request) : IDisposable
{
    private readonly List<(string Target, bool ReadOnly, SafeFileHandle Source)> bound = [];

    /// <summary>Null unless it has mounted the site's folder.</summary>
    internal FolderProgram? Site { get; private set; }

    internal string Service => task.ServiceName["app_".Length..];

    internal IReadOnlyList<Mount> Mounts => request.HostConfig!.Mounts;

    internal IReadOnlyDictionary<string, string> Labels => request.Labels;

    internal bool IsRunning { get; set; }

    internal ContainerSnapshot Snapshot => new(
        new() { Id = task.Id.Value, Name = Service, Created = default, ImageId = "", Config = request, HostConfig = request.HostConfig! },
        new() { Status = IsRunning ? ContainerStatus.Running : ContainerStatus.Created }, Task.CompletedTask);

    /// <summary>A shared folder is bound again whenever its server may have changed.</summary>
    internal void Bind(Mount mount, string source)
    {
        var handle = Directory.Exists(source) ? FileOps.OpenDirectory(source) : File.OpenHandle(source);
        var target = mount.Target["/app/".Length..];
        bound.Find(former => former.Target == target).Source?.Dispose();
        bound.RemoveAll(former => former.Target == target);
        bound.Add((target, mount.ReadOnly, handle));
        if (mount.Target == $"/app/{Targets.Site}")
            Site = new(PathOf(handle));
    }

    /// <summary>Runs the acts with which a migration's script begins. Returns the rest: of any other program, all of it.</summary>
    internal string RunActs()
    {
        var script = task.Spec.ContainerSpec!.Args[^1];
        if (!IsRunning || script.Split("; ") is not [ComposeFile.EnterSite, .. var commands, var rest])
            return script;
        foreach (var command in commands)
            Site!.Run(FileAct.Parse(command));
        return rest;
    }

    internal Observation Observe()
    {
        var files = from mount in bound
                    let top = PathOf(mount.Source)
                    from file in Directory.Exists(top) ? Directory.GetFiles(top, "*", SearchOption.AllDirectories) : [top]
                    let path = mount.Target + file[top.Length..]
                    where FindMount(path) == mount
                    select (path, File.ReadAllText(file).TrimEnd('\n', '\0'));
        var readOnly = bound.Where(mount => mount.ReadOnly).Select(mount => mount.Target);
        return new(Service, ReadNumber("RELEASE="), files.ToDictionary(), [.. readOnly])
        {
            Secret = ReadNumber($"SECRET={InputModel.SecretPrefix}"), Image = SimulatedRegistry.PushedAt(task.Spec), Site = Site?.List(),
        };
    }

    private int ReadNumber(string prefix) => request.Env.Where(variable => variable.StartsWith(prefix, StringComparison.Ordinal))
        .Select(variable => int.Parse(variable[prefix.Length..], CultureInfo.InvariantCulture)).FirstOrDefault();

    internal string Read(string path)
    {
        var (target, _, source) = FindMount(path);
        return File.ReadAllText(PathOf(source) + path[target.Length..]);
    }

    internal void Write(string path, string content)
    {
        var (target, _, source) = FindMount(path);
        File.WriteAllText(PathOf(source) + path[target.Length..], $"{content}\n");
    }

    public void Dispose()
    {
        IsRunning = false;
        Site?.Dispose();
        bound.ForEach(mount => mount.Source.Dispose());
    }

    /// <summary>An inner mount hides that part of an outer one.</summary>
    private (string Target, bool ReadOnly, SafeFileHandle Source) FindMount(string path) =>
        bound.Where(mount => path.StartsWith(mount.Target, StringComparison.Ordinal)).MaxBy(mount => mount.Target.Length);

    private static string PathOf(SafeFileHandle source) => $"/proc/self/fd/{source.DangerousGetHandle()}";
}
