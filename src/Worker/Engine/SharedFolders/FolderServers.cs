using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Logs;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.SharedFolders;

namespace Orchestrator.Worker.Engine.SharedFolders;

/// <summary>
/// Starts and stops the servers of shared folders. Each is a container of the runtime that has mounted its volume, so a copy's freeze and
/// the end of a lease stop it like any other writer. It has no network, and sees only the host's programs and its volume.
/// </summary>
internal sealed class FolderServers(ContainerServices services, SharePaths paths)
{
    private const string Brick = "/volume", Run = "/run/share";
    private const long MaxLogBytes = 1 << 20;

    private static readonly string[] HostFiles = ["/usr", "/bin", "/sbin", "/lib", "/lib64", "/etc/ld.so.cache", "/etc/alternatives"];

    /// <summary>The capability is for the attributes <c>trusted.*</c>.</summary>
    private static readonly HostConfig Host = new() { NetworkMode = "host", ReadonlyRootfs = true, CapAdd = ["SYS_ADMIN"] };

    private readonly Lock guard = new();

    /// <summary>The volumes with a server that has been started and not stopped. It may have ended by itself.</summary>
    internal IEnumerable<string> List() =>
        services.Volumes.List().Where(view => view.Users.Contains(SharePaths.ServerId(view.Volume.Name))).Select(view => view.Volume.Name);

    /// <inheritdoc cref="List"/>
    internal bool Has(string volume) => services.Volumes.Find(volume)?.Users.Contains(SharePaths.ServerId(volume)) == true;

    /// <summary>Null unless it runs. The runtime's list waits for the launches in progress, and those of a folder for its server.</summary>
    internal async Task<ContainerRecord?> FindAsync(string volume, CancellationToken stop) => Has(volume)
        ? (await services.Runtime.ListAsync(stop)).FirstOrDefault(one => one.Id == SharePaths.ServerId(volume) && one.Exit is null)
        : null;

    /// <summary>Only the next start of the server repairs that.</summary>
    internal bool HasStaleIndex(string volume) => File.Exists(paths.StaleIndexMark(volume));

    /// <summary>Does nothing unless the volume has a server.</summary>
    internal void AdmitDirectWriter(string volume)
    {
        lock (guard)
        {
            if (!Directory.Exists(paths.ServerFolder(volume)))
                return;
            File.WriteAllBytes(paths.StaleIndexMark(volume), []);
            BrickGuard.Lift(services.Volumes.MountpointOf(volume));
        }
    }

    /// <summary>Sets the <see cref="BrickGuard"/>, unless another writer has been admitted since the server's start.</summary>
    internal void ExcludeDirectWriters(string volume)
    {
        lock (guard)
        {
            if (Has(volume) && !HasStaleIndex(volume))
                BrickGuard.Set(services.Volumes.MountpointOf(volume));
        }
    }

    /// <exception cref="VolumeException">The volume may not be mounted now.</exception>
    /// <exception cref="RuntimeException">The program cannot be started.</exception>
    internal async Task StartAsync(string volume, CancellationToken stop)
    {
        await StopAsync(volume); // it also waits for an edit of the data
        var (id, store) = (SharePaths.ServerId(volume), services.Volumes);
        var request = Prepare(volume, Path.GetDirectoryName(store.MountpointOf(volume))!);
        if (!await new GfidIndex(store.MountpointOf(volume)).UpdateAsync(stop))
            await File.WriteAllBytesAsync(paths.StaleIndexMark(volume), [], CancellationToken.None);
        await store.HoldAsync(new() { Name = volume }, id, CancellationToken.None);
        try
        {
            await store.MountAsync(volume, id, new(Brick, ReadOnly: false), fill: null);
            await services.Runtime.StartAsync(request, CancellationToken.None);
        }
        catch
        {
            await StopAsync(volume);
            throw;
        }
    }

    /// <summary>Kills the server. It keeps no write in its memory.</summary>
    internal async Task StopAsync(string volume)
    {
        await services.Runtime.DeleteAsync(SharePaths.ServerId(volume), CancellationToken.None);
        await services.Volumes.ReleaseAsync([volume], SharePaths.ServerId(volume));
        lock (guard)
        {
            BrickGuard.Lift(services.Volumes.MountpointOf(volume));
            if (Directory.Exists(paths.ServerFolder(volume)))
                FileTree.Delete(paths.ServerFolder(volume));
        }
    }

    /// <summary>For a server that has ended by itself.</summary>
    internal async Task<string> ReadLastErrorAsync(string volume, CancellationToken stop)
    {
        var lines = new List<string>();
        await foreach (var record in LogReader.ReadAsync(LogOf(volume), new(), watch: null, Task.CompletedTask, stop))
            lines.Add(System.Text.Encoding.UTF8.GetString(record.Line.Span));
        return GlusterFs.LastError(lines);
    }

    private string LogOf(string volume) => Path.Combine(paths.ServerFolder(volume), "log");

    private LaunchRequest Prepare(string volume, string brick)
    {
        var (id, folder, run) = (SharePaths.ServerId(volume), paths.ServerFolder(volume), paths.ServerRun(volume));
        paths.Create(run);
        var socket = $"{Run}/{Path.GetFileName(paths.ServerSocket(volume))}";
        File.WriteAllText(Path.Combine(run, "server.vol"), GlusterFs.ServerSettings(Brick, socket));
        foreach (var (name, _) in SpecPlan.GeneratedFiles)
            File.WriteAllText(Path.Combine(folder, name), "");
        var start = new StartFacts
        {
            NetnsPath = null, User = new() { Uid = 0, Gid = 0 }, Home = "/", FilesDirectory = folder,
            Inherited =
            [
                .. HostFiles.Where(Path.Exists).Select(path => BindMounts.Create(path, path, readOnly: true)),
                BindMounts.Create(brick, Brick, readOnly: false), BindMounts.Create(run, Run, readOnly: false), Scratch("/tmp"), Scratch("/var"),
            ],
        };
        var spec = SpecPlan.Build(id, new() { Cmd = GlusterFs.ServerCommand($"{Run}/server.vol") }, Host, start, services.Facts);
        var root = Directory.CreateDirectory(Path.Combine(folder, "root")).FullName;
        return new()
        {
            Id = id, Spec = spec with { Linux = spec.Linux with { Namespaces = spec.Linux.Namespaces.Add(new() { Type = "network" }) } },
            Root = new() { LowerLayers = [], Upper = "", Work = "", Merged = root, IsReady = true },
            Log = new() { Path = LogOf(volume), MaxSizeBytes = MaxLogBytes },
        };

        static OciMount Scratch(string target) =>
            new() { Destination = target, Source = "tmpfs", Type = "tmpfs", Options = ["nosuid", "nodev", "size=1m"] };
    }
}
