using System.Security.Cryptography;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Worker.Engine.Containers.Payloads;
using Orchestrator.Worker.Engine.Containers.Plan;
using Orchestrator.Worker.Engine.ProjectFiles;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>Creates containers: checks the request, chooses id and name, and makes the record, the directory and the volumes.</summary>
internal sealed class ContainerCreator(ContainerServices services, ContainerIndex index)
{
    private readonly ContainerVolumes volumes = new(services.Volumes, services.Log);

    /// <returns>The new container, and warnings for the user.</returns>
    /// <exception cref="InvalidContainerException">The request is invalid; the exception lists all problems.</exception>
    /// <exception cref="ContainerConflictException">The name is in use.</exception>
    /// <exception cref="ImageException">No such image.</exception>
    internal async Task<(StoredContainer Container, IReadOnlyList<string> Warnings)> CreateAsync(
        ContainerCreateRequest request, string? name, ContainerFiles files, CancellationToken stop)
    {
        if (string.IsNullOrEmpty(request.Image))
            throw new InvalidContainerException("Image", DescribeMissingImage(request));
        name = name?.TrimStart('/');
        if (!string.IsNullOrEmpty(name))
            RequestCheck.CheckName(name);
        services.Images.MarkUsed(request.Image);
        var image = await services.Images.ResolveAsync(request.Image, stop) ?? throw ImageException.NotFound(request.Image);
        services.Images.DemandSignature(image, request.Image);
        var defaults = services.Facts.Defaults;
        var host = services.CurrentDefaults().Fill(request.HostConfig ?? new HostConfig());
        host = defaults.FillModes(LogPlan.Fill(host, services.Facts.DefaultLog));
        var config = ImageDefaults.Merge(request, image.Config) with { StopTimeout = request.StopTimeout ?? defaults.StopTimeout };
        var sent = await FileMounts.ResolveAsync(services.FileImages, host.Mounts, config, stop);
        host = host with { Mounts = sent.Mounts };
        var problems = new List<Problem>();
        RequestCheck.Check(config, host, services.Facts, problems);
        CapabilityPlan.Build(host.CapAdd, host.CapDrop, problems);
        var mounts = MountPlan.Build(host, problems);
        var id = IdText.Host(RandomNumberGenerator.GetBytes(32));
        var warnings = new List<string>();
        CheckJoined(host, problems, warnings);
        var inherited = ResolveVolumesFrom(host, problems);
        var links = LinkPlan.Build(host, reference => index.TryFind(reference)?.Snapshot, problems);
        var requested = ContainerNetworks.Requested(host, request.NetworkingConfig).ToList();
        var networks = await ContainerNetworks.FindAsync(services, config, requested, [], stop);
        var networking = MacAddressPlan.Apply(request, networks, problems);
        var endpoints = ContainerNetworkPlan.Build(PublishAllPlan.Apply(config, host), networking,
            ContainerNetworkPlan.NamesOf(name ?? "", id, config.Hostname), networks, problems);
        foreach (var missing in ContainerNetworks.IsTask(config) ? [] : requested.Select(ContainerNetworkPlan.NotFound))
        {
            if (problems.Remove(missing))
                warnings.Add($"{missing.Message}: create it before the container starts");
        }

        if (problems.Count > 0)
            throw new InvalidContainerException(problems);
        BindSources.Check(host, services.DockerSocket);
        BlockDevices.Find(host);
        services.Cdi.Resolve(host);
        (host, var ofLimits) = LimitPlan.Adapt(defaults.Fill(host), services.Facts.Limits);
        warnings.AddRange([.. endpoints.Warnings, .. ofLimits]);
        var joined = new Dictionary<string, string>(StringComparer.Ordinal);
        host = NamespaceModes.ById(host, reference => index.TryFind(reference)?.Snapshot, joined);

        if (string.IsNullOrEmpty(name))
            name = NamePlan.Generate(() => RandomNumberGenerator.GetInt32(int.MaxValue), free => index.TryReserve(free, id, out _));
        else
            index.Reserve(name, id);
        var container = new StoredContainer
        {
            Id = id,
            Name = name,
            Created = services.Time.GetUtcNow(),
            ImageId = image.Id,
            Config = config,
            HostConfig = host,
            Networking = networking,
            LeftMode = !ContainerNetworks.IsTask(config) && ContainerNetworkPlan.SkipsDefaultNetwork(host, networking, networks),
            Remap = services.Facts.RemapOf(NamespaceModes.From(host)),
            Links = links, JoinedNames = joined,
            MemoryFiles = files.Files.IsEmpty ? null : files.Targets,
            Volumes = VolumePlan.Build(mounts, config.Volumes.Keys, inherited, VolumeStore.GenerateName, services.Volumes.MountpointOf),
        };
        await MakeAsync(container, sent.ImageIds, stop);
        return (container, warnings);
    }

    private static string DescribeMissingImage(ContainerCreateRequest request) => request switch
    {
        { Hostname: null, Cmd: null, Entrypoint: null, HostConfig: null } => "config cannot be empty in order to create a container",
        { Cmd: null or [], Entrypoint: null or [] } => "no image and no command specified",
        _ => "no image specified",
    };

    /// <summary>
    /// Claims the image, and makes the container's directory, record and volumes. After a failure nothing of them is left.
    /// </summary>
    private async Task MakeAsync(StoredContainer container, IReadOnlyList<string> fileImages, CancellationToken stop)
    {
        var directory = new ContainerDirectory(services.Root, container.Id);
        try
        {
            // Claim the image now, so that it cannot be removed before the container starts.
            var layers = await services.Images.AcquireLayersAsync(container.ImageId, container.Id, stop);
            for (var number = 0; number < fileImages.Count; number++)
                await services.Images.AcquireLayersAsync(fileImages[number], IImageLayers.FurtherHolder(container.Id, number), stop);
            directory.Create();
            DockerLayerIds.Write(directory, container.Id);
            DockerEnvFile.Put(directory.Upper, layers.LowerDirs, container.Remap);
            directory.Write(container); // before its volumes, so that a crash in between leaves no volume without an owner
            await volumes.HoldAsync(container, layers.LowerDirs, stop);
        }
        catch
        {
            index.FreeName(container.Name);
            await volumes.ReleaseAsync(container, removeAnonymous: true);
            await services.Images.ReleaseAsync(container.Id, CancellationToken.None);
            directory.Delete();
            throw;
        }
    }

    /// <summary>As in Docker, only the container whose network is joined may be created later.</summary>
    private void CheckJoined(HostConfig host, List<Problem> problems, List<string> warnings)
    {
        foreach (var (field, reference) in NamespaceModes.From(host).Joined().Where(j => index.TryFind(j.Reference) is null))
        {
            if (field.EndsWith(nameof(host.NetworkMode), StringComparison.Ordinal))
                warnings.Add($"container {reference} not found: it must run before this container starts");
            else
                problems.Add(new Problem(field, $"No such container: {reference}"));
        }
    }

    private List<InheritedMounts> ResolveVolumesFrom(HostConfig host, List<Problem> problems)
    {
        var inherited = new List<InheritedMounts>();
        for (var i = 0; i < host.VolumesFrom.Count; i++)
        {
            var where = $"HostConfig.VolumesFrom[{i}]";
            if (VolumePlan.ParseFrom(host.VolumesFrom[i]) is not { } from)
                problems.Add(new Problem(where, host.VolumesFrom[i].Split(':', 2) is [{ Length: > 0 }, var mode]
                    ? $"invalid mode: {mode}: volumes-from takes ro or rw"
                    : $"invalid volumes-from '{host.VolumesFrom[i]}': write CONTAINER, CONTAINER:ro or CONTAINER:rw"));
            else if (index.TryFind(from.Container) is { } lender)
                inherited.Add(new InheritedMounts(VolumePlan.Inheritable(lender.Snapshot.Container), from.ReadOnly));
            else
                problems.Add(new Problem(where, $"No such container: {from.Container}"));
        }

        return inherited;
    }

}
