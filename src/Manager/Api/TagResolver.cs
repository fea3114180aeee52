using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Api;

/// <summary>
/// Resolves the tags of one request into <see cref="TaskSpec.ImageDigest"/>. A tag is resolved when the request replaces the service's
/// tasks anyway. Any other request keeps the digest, so scaling neither restarts a task nor brings in another image.
/// </summary>
internal sealed class TagResolver(ClusterState state, PinImage pin)
{
    private const int MaxConcurrentLookups = 16;

    /// <summary>One for each tag that could not be resolved.</summary>
    private readonly List<string> warnings = [];

    /// <summary>The names of the services whose tags the client wants to be left to the nodes.</summary>
    internal IReadOnlyCollection<string> Skipped { get; init; } = [];

    /// <summary>The caller, if it is a deployer.</summary>
    internal UserSpec? Deployer { get; init; }

    internal async Task<Warned<CreateService>> ResolveAsync(CreateService command, CancellationToken stop)
    {
        var spec = WithDigest(command.Spec, null);
        if (Tag(spec) is null)
            return new(command with { Spec = spec }, []);
        var resolved = await pin(RegistryLogin.ImageOf(spec.TaskTemplate), command.Registry ?? RegistryAuth.Anonymous, stop);
        return new(command with { Spec = Pin(spec, null, resolved, intoName: false) }, warnings);
    }

    internal async Task<Warned<UpdateService>> ResolveAsync(UpdateService command, CancellationToken stop) =>
        new(command.Rollback ? command : await ResolveAsync([command.Spec], specs => command with { Spec = specs[0] }, stop), warnings);

    internal async Task<Warned<DeployStack>> ResolveAsync(DeployStack command, CancellationToken stop) => new(
        await ResolveAsync(command.Spec.Services, specs => command with { Spec = command.Spec with { Services = specs } }, stop), warnings);

    private async Task<T> ResolveAsync<T>(IReadOnlyList<ServiceSpec> sent, Func<List<ServiceSpec>, T> build, CancellationToken stop)
        where T : Command
    {
        // The client's own value is not used: it may have read a spec, changed the image and sent the old digest back.
        var specs = sent.Select(spec =>
            WithDigest(spec, Stored(spec) is { } old && IsSameName(old, spec) ? old.TaskTemplate.ImageDigest : null)).ToList();
        var command = build(specs);
        if (!specs.Exists(spec => Tag(spec) is not null))
            return command;

        // Only Apply knows whether the tasks change, for example by a secret's new data, and which login the service ends up with.
        var next = CommandApplier.DryRun(state, command).State;
        var lookups = specs.ConvertAll(spec => Lookup(spec, next));
        var results = new Dictionary<(string Image, RegistryAuth Login), ResolvedTag?>();
        foreach (var batch in lookups.OfType<(string Image, RegistryAuth Login)>().Distinct().Chunk(MaxConcurrentLookups))
        {
            foreach (var (lookup, result) in batch.Zip(await Task.WhenAll(batch.Select(one => pin(one.Image, one.Login, stop)))))
                results[lookup] = result;
        }

        return build([.. specs.Zip(
            lookups, (spec, lookup) => lookup is { } asked ? Pin(spec, Stored(spec), results[asked], IsForced(spec, command)) : spec)]);
    }

    /// <summary>The image to ask for, with its login; null if the spec keeps the digest that it has.</summary>
    private (string Image, RegistryAuth Login)? Lookup(ServiceSpec spec, ClusterState next)
    {
        if (Tag(spec) is null)
            return null;
        var (old, service) = (Stored(spec), next.ServiceIndex.Named(spec.Name));
        if (old is not null && IsSameName(old, spec) && (service is null || SpecEquivalence.HasSameTasks(old, service.Spec)))
            return null;
        var image = RegistryLogin.ImageOf(spec.TaskTemplate);
        var login = service is null ? null : next.LoginOf(service);
        return (image, login?.IsFor(image) == true ? login : RegistryAuth.Anonymous);
    }

    /// <summary>A forced update writes the digest into the image's name, where scripts read it.</summary>
    private bool IsForced(ServiceSpec spec, Command command) =>
        command is UpdateService && Stored(spec)?.TaskTemplate.ForceUpdate != spec.TaskTemplate.ForceUpdate;

    private ServiceSpec Pin(ServiceSpec spec, ServiceSpec? old, ResolvedTag? resolved, bool intoName)
    {
        var (tag, digest) = (Tag(spec)!, resolved is { IsOutdated: false } ? resolved.Digest : null);
        if (digest is null && PresentDigest(old, tag) is { } present)
        {
            digest = present;
            warnings.Add($"{spec.Name}: the registry did not resolve {tag}, so the service keeps the image that it has ({present})");
        }
        else if (digest is null && RefuseUnresolved(tag) is { } refusal)
            throw new ApiException(403, $"{spec.Name}: {refusal}");
        else if (resolved is { IsOutdated: true })
            warnings.Add($"{spec.Name}: the registry did not resolve {tag}, so each node runs the copy that it has, which may be old");
        else if (digest is null && state.Nodes.Count > 1)
            warnings.Add($"{spec.Name}: neither this manager nor a registry that it can read has {tag}, so nodes may run different images");
        spec = WithDigest(spec, digest);
        return intoName ? spec with { TaskTemplate = spec.TaskTemplate.WithPinnedImage() } : spec;
    }

    private string? RefuseUnresolved(ImageReference tag) => Deployer is null ? null
        : ImagePolicy.RefuseUnresolved(new(state, Deployer), tag);

    /// <summary>The digest that the service has for this tag, whether a client or a manager resolved it.</summary>
    private static string? PresentDigest(ServiceSpec? stored, ImageReference tag) =>
        Parse(stored?.TaskTemplate.WithPinnedImage()) is { } old && (old.Repository, old.Tag) == (tag.Repository, tag.Tag)
            ? old.Digest
            : null;

    private ServiceSpec? Stored(ServiceSpec spec) => state.ServiceIndex.Named(spec.Name)?.Spec;

    /// <summary>Null if the name needs no resolving: it has a digest, is an image's id, or is invalid.</summary>
    private ImageReference? Tag(ServiceSpec spec) =>
        Parse(spec.TaskTemplate) is { Digest: null, FamiliarRepository: not "sha256" } name
        && (!Skipped.Contains(spec.Name) || RefuseUnresolved(name) is not null)
            ? name
            : null;

    private static bool IsSameName(ServiceSpec a, ServiceSpec b) => Parse(a.TaskTemplate) == Parse(b.TaskTemplate);

    private static ImageReference? Parse(TaskSpec? template) =>
        ImageReference.TryParse(template?.ContainerSpec?.Image ?? "", out var name, out _) ? name : null;

    private static ServiceSpec WithDigest(ServiceSpec spec, string? digest) =>
        spec with { TaskTemplate = spec.TaskTemplate with { ImageDigest = digest } };
}
