using System.Collections.Concurrent;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Output;
using Orchestrator.Daemon.Offline;
using Orchestrator.Server.Import.Plans;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Polly;

namespace Orchestrator.Server.Import.Transfer;

/// <summary>The direction of a copy.</summary>
internal enum CopyDirection
{
    ToOrch,
    ToDocker,
}

/// <summary>
/// Copies volumes between temporary containers on Docker's hosts and temporary tasks on the nodes. The data passes through this client,
/// so the hosts need no port and no credentials for each other.
/// </summary>
internal sealed class VolumeCopier(ImportSession session, IReadOnlyList<VolumeTransfer> volumes, CopyDirection direction)
{
    private const int MaxPreCopyPasses = 5;

    /// <summary>After a pass that took longer, so much may have changed that another pass shortens the last one.</summary>
    private static readonly TimeSpan ShortPass = TimeSpan.FromSeconds(5), ProgressInterval = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<VolumeTransfer, HelperContainer> inDocker = new(), inOrch = new();

    /// <summary>A busy node or a broken connection must not cost the stop of the services. A copy goes on where it ended.</summary>
    private readonly ResiliencePipeline retries = new ResiliencePipelineBuilder { TimeProvider = session.Time }.AddRetry(new()
    {
        MaxRetryAttempts = 3,
        Delay = TimeSpan.FromSeconds(1),
        ShouldHandle = attempt =>
            new(attempt.Outcome.Exception is EngineException { Status: >= 500 } or EngineUnreachableException or IOException),
    }).Build();

    /// <summary>Starts a container on each Docker host. It may write only if the data goes to Docker.</summary>
    internal Task OpenInDockerAsync(CancellationToken stop) => Concurrent.EachAsync(volumes.GroupBy(volume => volume.Host), async host =>
    {
        var docker = session.Docker[host.Key];
        var mounts = host.Select(v => Mount(v) with { Source = v.SourceName, ReadOnly = direction == CopyDirection.ToOrch });
        var id = await CreateContainerAsync(docker, mounts, stop);
        await docker.SendAsync(HttpMethod.Post, $"/containers/{id}/start", stop);
        foreach (var volume in host)
            inDocker[volume] = new(docker, id, session.Time);
    });

    /// <summary>Docker deletes no volume that another container names, even if that one never starts.</summary>
    internal Task ProtectAsync(IEnumerable<AnonymousVolume> anonymous, CancellationToken stop) => Concurrent.EachAsync(
        anonymous.GroupBy(volume => volume.Host, volume => Mount(new(volume.Host, volume.Name, "", volume.Name, IsOwned: false))),
        host => CreateContainerAsync(session.Docker[host.Key], host, stop));

    /// <summary>
    /// Starts tasks on the nodes, which a manager's API reaches anywhere. A service of one replica makes the cluster record its volumes'
    /// node, so that the imported task starts there. A global service leaves no record.
    /// </summary>
    internal async Task OpenInOrchAsync(CancellationToken stop)
    {
        if (volumes.Count > 0)
            await session.Helper.LoadAsync(session.Orch, stop);
        await Concurrent.EachAsync(volumes.GroupBy(v => (v.Node, Claims: v.IsOwned && direction == CopyDirection.ToOrch)), async group =>
        {
            var spec = session.Helper.Service(
                "volumes", HelperImage.Container(session.Helper.Name, [.. group.Select(Mount)]),
                group.Key.Claims ? new() { Replicated = new() { Replicas = 1 } } : new() { Global = new() },
                [$"node.id=={group.Key.Node}"]);
            var id = await session.Services.StartHelperAsync(spec, stop);
            foreach (var volume in group)
                inOrch[volume] = new(session.Orch, id, session.Time);
        });
    }

    /// <summary>Copies while the writers run, until little is left for <see cref="CopyFinalAsync"/>.</summary>
    internal async Task PreCopyAsync(CancellationToken stop)
    {
        var former = TimeSpan.MaxValue;
        for (var pass = 0; pass < MaxPreCopyPasses; pass++)
        {
            var began = session.Time.GetTimestamp();
            await CopyAsync(HelperOperation.SendPreCopy, pass == 0 ? "the data" : "the changes", stop);
            var took = session.Time.GetElapsedTime(began);
            if (took < ShortPass || took > former / 2)
                return;
            former = took;
        }
    }

    /// <summary>Sends the last changes, verifies the copies, and puts them in place.</summary>
    /// <exception cref="CommandException">A container of Docker's still writes a volume.</exception>
    internal async Task CopyFinalAsync(CancellationToken stop)
    {
        await RequireNoDockerWriterAsync(stop);
        await CopyAsync(HelperOperation.SendFinal, "the last changes", stop);
    }

    /// <summary>
    /// The hosts are asked, because a Swarm's manager knows neither other containers nor those of a node that it has lost.
    /// </summary>
    internal Task RequireNoDockerWriterAsync(CancellationToken stop) =>
        Concurrent.EachAsync(volumes.GroupBy(volume => volume.Host), async host =>
    {
        foreach (var container in await session.Docker[host.Key].GetAsync<IReadOnlyList<ContainerSummary>>("/containers/json", stop))
        {
            if (!container.Labels.ContainsKey(HelperImage.Label)
                && container.Mounts.FirstOrDefault(m => m.Rw && host.Any(volume => volume.SourceName == m.Name)) is { } mount
                && await IsRunningAsync(host.Key, container.Id, stop))
                throw new CommandException(
                    $"Docker's container {container.Names[0].TrimStart('/')} writes the volume {mount.Name}: stop it");
        }
    });

    internal Task RunInDockerAsync(HelperOperation operation, CancellationToken stop) => RunAsync(inDocker, operation, stop);

    internal Task RunInOrchAsync(HelperOperation operation, CancellationToken stop) => RunAsync(inOrch, operation, stop);

    /// <summary>Docker may still list a container after its stop has returned. The container's own state does not lag.</summary>
    private async Task<bool> IsRunningAsync(string host, string id, CancellationToken stop) =>
        await session.Docker[host].FindAsync<ContainerInspect>($"/containers/{id}/json", stop) is { State.Running: true };

    private static string Folder(VolumeTransfer volume) => $"/volumes/{volume.Name}";

    private static Mount Mount(VolumeTransfer volume) => new()
    {
        Type = "volume", Source = volume.Name, Target = Folder(volume), VolumeOptions = new() { NoCopy = true, Labels = volume.Labels },
    };

    private Task RunAsync(ConcurrentDictionary<VolumeTransfer, HelperContainer> side, HelperOperation operation, CancellationToken stop) =>
        Concurrent.EachAsync(volumes, async volume =>
            await retries.ExecuteAsync(async token => await side[volume].RunAsync(operation, Folder(volume), token), stop));

    private async Task<string> CreateContainerAsync(EngineClient docker, IEnumerable<Mount> mounts, CancellationToken stop)
    {
        var spec = HelperImage.Container(await session.Helper.LoadAsync(docker, stop), [.. mounts]);
        var request = new ContainerCreateRequest
        {
            Image = spec.Image, Entrypoint = spec.Command, Env = spec.Env, Labels = session.Helper.Labels,
            HostConfig = new() { Mounts = spec.Mounts, CapAdd = spec.CapabilityAdd, NetworkMode = "none" },
        };
        return (await docker.SendAsync<ContainerCreateRequest, ContainerCreateReply>(
            HttpMethod.Post, "/containers/create", request, stop)).Id;
    }

    private async Task CopyAsync(HelperOperation send, string subject, CancellationToken stop)
    {
        var total = 0L;
        var copies = Concurrent.EachAsync(volumes, async volume =>
        {
            var bytes = 0L;
            var (from, to, receive) = direction == CopyDirection.ToOrch
                ? (inDocker[volume], inOrch[volume], HelperOperation.Receive)
                : (inOrch[volume], inDocker[volume], HelperOperation.Replace);
            try
            {
                await retries.ExecuteAsync(
                    async token => await from.ConnectAsync(send, to, receive, Folder(volume), Count, token), stop);
            }
            catch (Exception e) when (e is CommandException or IOException or EngineException)
            {
                throw new CommandException($"volume {volume.Name} cannot be copied: {e.Message}");
            }

            session.Report($"Copied {subject} of volume {volume.Name}: {Humanized.Size(bytes)}");

            void Count(int sent)
            {
                bytes += sent;
                Interlocked.Add(ref total, sent);
            }
        });
        while (await Task.WhenAny(copies, Task.Delay(ProgressInterval, session.Time, CancellationToken.None)) != copies)
            session.Report($"Copying {subject}: {Humanized.Size(Interlocked.Read(ref total))} so far");
        await copies;
    }
}
