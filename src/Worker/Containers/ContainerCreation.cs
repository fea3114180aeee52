using System.Security.Cryptography;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Containers.Payloads;
using Orchestrator.Worker.Containers.Plan;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Containers;

/// <summary>Creates containers: checks the request, chooses id and name, and makes the record, the directory and the volumes.</summary>
internal sealed class ContainerCreation(ContainerServices services, ContainerIndex index)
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
            throw new InvalidContainerException("Image", "no image specified");
        name = name?.TrimStart('/');
        if (!string.IsNullOrEmpty(name))
            RequestCheck.CheckName(name);
        var image = await services.Images.ResolveAsync(request.Image, stop) ?? throw ImageException.NotFound(request.Image);
        services.Images.DemandSignature(image, request.Image);
        var host = LogPlan.Fill(request.HostConfig ?? new HostConfig(), services.Facts.DefaultLog);
        var config = ImageDefaults.Merge(request, image.Config);
        var problems = new List<Problem>();
        RequestCheck.Check(config, host, services.Facts, problems);
        CapabilityPlan.Of(host.CapAdd, host.CapDrop, problems);
        var mounts = MountPlan.Of(host, problems);
        var id = IdText.Host(RandomNumberGenerator.GetBytes(32));
        foreach (var (field, reference) in NamespaceModes.Of(host).Joined().Where(j => index.TryFind(j.Reference) is null))
            problems.Add(new Problem(field, $"No such container: {reference}"));
        var lent = Lent(host, problems);
        var links = LinkPlan.Of(host, reference => index.TryFind(reference)?.Snapshot, problems);
        var networks = await ContainerNetworks.FindAsync(
            services, config, ContainerNetworks.Asked(host, request.NetworkingConfig), [], stop);
        var endpoints = EndpointPlan.Of(PublishPlan.Of(config, host), request.NetworkingConfig,
            EndpointPlan.NamesOf(name ?? "", id, config.Hostname), networks, problems);
        if (problems.Count > 0)
            throw new InvalidContainerException(problems);
        BindSources.Check(host, services.DockerSocket);
        BlockDevices.Find(host);
        var warnings = new List<string>(endpoints.Warnings);
        host = LimitPlan.Adapt(services.Facts.Defaults.Fill(host), services.Facts.Limits, warnings);
        var joined = new Dictionary<string, string>(StringComparer.Ordinal);
        host = NamespaceModes.ById(host, reference => index.TryFind(reference)?.Snapshot, joined);

        if (string.IsNullOrEmpty(name))
            name = NamePlan.Free(() => RandomNumberGenerator.GetInt32(int.MaxValue), free => index.TryReserve(free, id, out _));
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
            Networking = request.NetworkingConfig,
            Remap = services.Facts.RemapOf(NamespaceModes.Of(host)),
            Links = links,
            JoinedNames = joined,
            MemoryFiles = files.Files.IsEmpty ? null : files.Targets,
            Volumes = VolumePlan.Of(mounts, config.Volumes.Keys, lent, VolumeStore.InventName, services.Volumes.MountpointOf),
        };
        await MakeAsync(container, stop);
        return (container, warnings);
    }

    /// <summary>
    /// Claims the image, and makes the container's directory, record and volumes. After a failure nothing of them is left.
    /// </summary>
    private async Task MakeAsync(StoredContainer container, CancellationToken stop)
    {
        var directory = new ContainerDirectory(services.Root, container.Id);
        try
        {
            // Claim the image now, so that it cannot be removed before the container starts.
            var layers = await services.Images.AcquireLayersAsync(container.ImageId, container.Id, stop);
            directory.Create();
            ContainerMark.Put(directory.Upper, layers.LowerDirs, container.Remap);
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

    private List<LentMounts> Lent(HostConfig host, List<Problem> problems)
    {
        var lent = new List<LentMounts>();
        for (var i = 0; i < host.VolumesFrom.Count; i++)
        {
            var where = $"HostConfig.VolumesFrom[{i}]";
            if (VolumePlan.ParseFrom(host.VolumesFrom[i]) is not { } from)
                problems.Add(
                    new Problem(where, $"invalid volumes-from '{host.VolumesFrom[i]}': write CONTAINER, CONTAINER:ro or CONTAINER:rw"));
            else if (index.TryFind(from.Container) is { } lender)
                lent.Add(new LentMounts(VolumePlan.Lent(lender.Snapshot.Container), from.ReadOnly));
            else
                problems.Add(new Problem(where, $"No such container: {from.Container}"));
        }

        return lent;
    }

}
