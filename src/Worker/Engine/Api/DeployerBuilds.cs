using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Worker.Images.Build;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Keeps a deployer's build from the host, and from the images and caches of others.</summary>
internal static class DeployerBuilds
{
    /// <summary>The parameters whose values stay inside the build, and those that <see cref="Refusals"/> judges.</summary>
    private static readonly string[] Known =
    [
        "t", "dockerfile", "buildargs", "labels", "target", "platform", "nocache", "pull", "q", "rm", "forcerm", "classic", "provenance",
        "extrahosts", "memory", "memswap", "cpushares", "cpuperiod", "cpuquota", "cpusetcpus", "cpusetmems", "shmsize", "isolation",
        "squash", "sbom", "contexts", BuildExtras.Mark, "version", "remote", "networkmode", "securityopt", "allow", "ulimits",
    ];

    /// <summary>The build with the checks that it needs while it runs. An admin's build stays as it is.</summary>
    /// <exception cref="ApiException">403: the build asks for more than the deployer may have.</exception>
    internal static BuildRequest Confine(ApiRequest request, BuildRequest build)
    {
        if (request.Deployer is not { } deployer)
            return build;
        var problems = Refusals(request, deployer, build).Where(found => found.Refusal is not null)
            .Select(found => new Problem(found.Where, found.Refusal!)).ToList();
        return problems.Count > 0 ? throw new ApiException(403, string.Join("; ", problems), problems) : build with
        {
            CacheScope = deployer.User.Id,
            IsForPreviews = deployer.Spec.Stacks.All(StackPattern.IsPattern),
            IsPreview = build.IsPreview || deployer.Spec.Stacks.All(StackPattern.IsPattern),
            ClosesMetadata = !UserGrants.Allow(deployer.Spec, UserGrants.Metadata),
            ContextMark = build.ContextMark is { } mark ? Mark(request, mark) : null,
            RefuseImage = deployer.RefuseImageUse,
            RemoteRefusal = RefuseRemote(deployer),
        };
    }

    /// <summary>The name of a kept context. A deployer can neither take nor replace that of another client.</summary>
    internal static string Mark(ApiRequest request, string given) =>
        request.Deployer is { } deployer && given.Length > 0 ? $"{deployer.User.Id}/{given}" : given;

    /// <summary>The daemon downloads from the host's network, and git uses the host's keys.</summary>
    private static string? RefuseRemote(ApiUser deployer) =>
        UserGrants.Refuse(deployer.Spec, "a URL or a Git repository, which the host itself would fetch,", UserGrants.RemoteSources);

    private static IEnumerable<(string Where, string? Refusal)> Refusals(ApiRequest request, ApiUser deployer, BuildRequest build)
    {
        var (user, hostNetwork) = (deployer.Spec, $"{UserGrants.Network}:host");
        foreach (var (name, values) in request.Http.Request.Query)
        {
            // Clients also send the parameters that they do not use.
            if (!Known.Contains(name, StringComparer.OrdinalIgnoreCase) && values.Any(value => value is not ("" or "null" or "[]" or "{}")))
                yield return (name, "only an admin can set this");
        }

        if (BuildQuery.HasSession(request))
            yield return ("version", "only an admin can use BuildKit's protocol: use \"orch build\", or set DOCKER_BUILDKIT=0");
        foreach (var tag in build.Tags)
            yield return ("t", deployer.RefuseImageName(tag));
        if (build.Remote is not null)
            yield return ("remote", RefuseRemote(deployer));
        if (build.Host.NetworkMode is not (null or "" or "default" or "bridge" or "none") and var network)
        {
            yield return ("networkmode",
                network == "host" ? UserGrants.Refuse(user, "the host's network", hostNetwork) : $"only an admin can build on {network}");
        }

        if (build.Host.SecurityOpt.Count > 0)
            yield return ("securityopt", UserGrants.Refuse(user, "a security option", UserGrants.SecurityOptions));
        if (build.Host.Ulimits.Any(limit => limit.Name is not ("nofile" or "nproc" or "core" or "stack" or "memlock")))
            yield return ("ulimits", UserGrants.Refuse(user, "such a limit", UserGrants.HostResources));
        foreach (var asked in build.Allowed)
            yield return ("allow", UserGrants.Refuse(user, asked, asked == "network.host" ? hostNetwork : UserGrants.Privileged));
    }
}
