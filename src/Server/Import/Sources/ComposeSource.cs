using System.Text;
using System.Text.Json;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Files.Archives;
using Orchestrator.Server.Import.Transfer;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Server.Import.Sources;

/// <summary>
/// A Compose project on one Docker host. It is read from its containers, because its files may have changed or be elsewhere.
/// </summary>
internal sealed class ComposeSource(DockerHosts hosts, string project) : IImportSource
{
    /// <summary>A secret is smaller than this.</summary>
    private const int MaxSecretBytes = 500 * 1024;

    private readonly EngineClient docker = hosts.Main;

    /// <summary>The names of the projects that have containers on the host.</summary>
    internal static async Task<IReadOnlyList<string>> ListAsync(EngineClient docker, CancellationToken stop) =>
    [
        .. (await docker.GetAsync<IReadOnlyList<ContainerSummary>>("/containers/json?all=1", stop))
            .Select(c => c.Labels.GetValueOrDefault(ComposeLabels.Project)).OfType<string>().Distinct().Order(StringComparer.Ordinal),
    ];

    public async Task<SourceSnapshot> ReadAsync(CancellationToken stop)
    {
        var info = await DockerInfo.ReadAsync(docker, stop);
        var host = await hosts.ReadAsync(
            new() { Id = info.Name, Name = info.Name, Machine = info.Machine, Address = info.Address }, info.Name, stop);
        if (host.Problem is not null)
            throw new CommandException(host.Problem);
        var containers = new List<ComposeContainer>();
        foreach (var listed in host.Containers.Where(c => ComposeLabels.IsMember(c.Labels, project)))
        {
            var json = await docker.GetJsonAsync($"/containers/{listed.Id}/json", stop);
            var container = ModelJson.Type<ContainerInspect>().Read(json)!;
            var image = await docker.GetAsync<ImageInspect>($"/images/{container.Image}/json", stop);
            containers.Add(new(container, image.Config)
            {
                Secrets = await ReadSecretFilesAsync(container, stop),
                HasGpus = json.GetProperty("HostConfig").TryGetProperty("DeviceRequests", out var requests)
                    && requests is { ValueKind: JsonValueKind.Array } && requests.GetArrayLength() > 0,
            });
        }

        return ComposeSnapshotPlan.Build(project, host, containers, await docker.GetAsync<IReadOnlyList<Network>>("/networks", stop));
    }

    public Task<IReadOnlyDictionary<string, byte[]>> ReadSecretsAsync(
        SourceSnapshot snapshot, IReadOnlyList<string> names, HelperImage helper, CancellationToken stop) =>
        Task.FromResult<IReadOnlyDictionary<string, byte[]>>(
            snapshot.Secrets.ToDictionary(s => s.Name, s => s.Data!, StringComparer.Ordinal));

    /// <summary>The restart policy goes first: with <c>always</c>, a stopped container starts with Docker's next start.</summary>
    public Task StopAsync(IReadOnlyList<SourceWorkload> workloads, CancellationToken stop) =>
        Task.WhenAll(workloads.Where(w => w.Original is not null).Select(w => Task.Run(
            async () =>
            {
                await SetRestartPolicyAsync(w, "{\"Name\":\"no\"}", stop);
                (await docker.OpenAsync(HttpMethod.Post, $"/containers/{w.Id}/stop", null, stop)).Dispose();
            },
            stop)));

    public async Task<IReadOnlyList<string>> ResumeAsync(IReadOnlyList<SourceWorkload> workloads, CancellationToken stop)
    {
        var warnings = new List<string>();
        foreach (var workload in workloads.Where(w => w.Original is not null))
        {
            if (await docker.FindAsync<ContainerInspect>($"/containers/{workload.Id}/json", stop) is not { } container)
            {
                warnings.Add($"container {workload.Name} was removed from Docker: run docker compose up");
                continue;
            }

            // An interrupted import may have begun its stop. Docker would ignore the start, and the container would then end.
            if (container is { State.Running: true, HostConfig.RestartPolicy.Name: "no" })
                await StopAsync([workload], stop);
            await SetRestartPolicyAsync(workload, workload.Original!, stop);
            await docker.SendAsync(HttpMethod.Post, $"/containers/{workload.Id}/start", stop);
        }

        return warnings;
    }

    public async Task<IReadOnlyList<string>> RemoveAsync(IReadOnlyList<SourceWorkload> workloads, CancellationToken stop)
    {
        var warnings = new List<string>();
        foreach (var workload in workloads)
        {
            if (await docker.FindAsync<ContainerInspect>($"/containers/{workload.Id}/json", stop) is { State.Running: true })
                warnings.Add($"container {workload.Name} was started in Docker again, and stays there");
            else
                await docker.DeleteIfExistsAsync($"/containers/{workload.Id}", stop);
        }

        return warnings;
    }

    private Task<byte[]> SetRestartPolicyAsync(SourceWorkload workload, string policy, CancellationToken stop) => docker.SendRawAsync(
        HttpMethod.Post, $"/containers/{workload.Id}/update", Encoding.UTF8.GetBytes($"{{\"RestartPolicy\":{policy}}}"),
        reply => reply, stop);

    /// <summary>Compose gives a container its secrets as read-only binds below /run/secrets.</summary>
    private async Task<Dictionary<string, byte[]>> ReadSecretFilesAsync(ContainerInspect container, CancellationToken stop)
    {
        var files = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var mount in container.Mounts.Where(
            m => m is { Type: "bind", Rw: false } && Path.GetDirectoryName(m.Destination) == "/run/secrets"))
        {
            var path = EngineClient.Query($"/containers/{container.Id}/archive", ("path", mount.Destination));
            using var response = await docker.OpenAsync(HttpMethod.Get, path, null, stop);
            var tar = new TarScanner(await response.Content.ReadAsStreamAsync(stop));
            if (tar.Next() is not { Kind: TarKind.Regular, Size: > 0 and < MaxSecretBytes } entry)
                continue; // it cannot be a secret of a cluster, and stays a bind
            await tar.Content.ReadExactlyAsync(files[mount.Destination] = new byte[entry.Size], stop);
        }

        return files;
    }
}
