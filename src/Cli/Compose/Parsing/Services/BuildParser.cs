using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses a service's <c>build</c> (compose-spec, build.md).</summary>
internal sealed class BuildParser(ParserContext context)
{
    private const string Insecure = "security.insecure";

    internal ComposeBuild? Read(MapReader service)
    {
        switch (service.Take("build"))
        {
            case null:
                return null;
            case ScalarNode scalar:
                return new ComposeBuild { Context = Located(scalar.Text), At = scalar.At };
            case MappingNode:
                return Long(service.Map("build")!);
            case var node:
                service.Wrong(node, "build", "a folder or a mapping");
                return null;
        }
    }

    private ComposeBuild Long(MapReader map)
    {
        foreach (var key in (string[])["cache_from", "cache_to"])
            map.Take(key); // no effect on the result: orch keeps its own cache
        var hasUncachedStages = map.TextOrTexts("no_cache_filter").Count > 0; // the Engine API turns the cache off only for all stages
        var build = new ComposeBuild
        {
            Context = Located(map.Text("context") ?? "."),
            At = map.At,
            Dockerfile = map.Text("dockerfile"),
            DockerfileText = map.Text("dockerfile_inline"),
            Args = context.Variables(map, "args"),
            Labels = map.Labels("labels"),
            Target = map.Text("target"),
            NoCache = map.Flag("no_cache") == true || hasUncachedStages,
            Pull = map.Flag("pull") ?? false,
            Tags = map.Texts("tags"),
            Platforms = map.Texts("platforms"),
            Contexts = map.Pairs("additional_contexts"),
            Secrets = PayloadReferenceParser.Read(map, "secrets"),
            Agents = [.. map.Pairs("ssh").Select(a => a with { Value = a.Value is { Length: > 0 } path ? context.Absolute(path) : null })],
            Steps = Steps(map),
            Provenance = map.TextOrNumber("provenance"),
        };
        build = build with
        {
            Blockers = [.. Blockers(map, build)],
            Contexts = [.. build.Contexts.Where(c => c.Value is { Length: > 0 }).Select(Located)],
        };
        if (build.Pull && build.ListBaseServices().Any())
        {
            map.WarnOfIgnored("pull", "a registry's image would replace that of the service in additional_contexts");
            build = build with { Pull = false };
        }

        map.Close();
        return build;
    }

    private string Located(string given) => ComposeBuild.IsUrl(given) ? given : context.Absolute(given);

    private PairNode Located(PairNode further) =>
        ComposeBuild.ServiceOf(further.Value) is null ? further with { Value = Located(further.Value!) } : further;

    private static BuildStepSettings Steps(MapReader map) => new()
    {
        Network = map.Text("network"),
        Hosts = [.. ContainerParser.Hosts(map).Select(host => $"{host.Name}:{host.Address}")],
        ShmSize = map.Bytes("shm_size"),
        Ulimits = ContainerParser.Ulimits(map),
        Entitlements = [.. map.Texts("entitlements").Union(map.Flag("privileged") == true ? [Insecure] : [], StringComparer.Ordinal)],
    };

    private static IEnumerable<BuildBlocker> Blockers(MapReader map, ComposeBuild build)
    {
        if (map.TextOrNumber("sbom") is { } sbom && MapReader.Boolean(sbom) != false)
            yield return Blocker("sbom", "does not work: orch has no scanner that lists an image's packages");
        if (map.Text("isolation") is not (null or "default"))
            yield return Blocker("isolation", "does not work: it is for Windows containers");
        if (build is { Dockerfile: not null, DockerfileText: not null })
            yield return Blocker("dockerfile_inline", "conflicts with 'dockerfile': keep only one of them");
        var isRemote = ComposeBuild.IsUrl(build.Context);
        if (isRemote && build.DockerfileText is not null)
            yield return Blocker("dockerfile_inline", "needs a folder as the context");
        if (isRemote && build.Secrets.Count > 0)
            yield return Blocker("secrets", "needs a folder as the context");
        foreach (var (name, value, at) in build.Contexts)
        {
            var why = value switch
            {
                null or "" => "is empty: give it a folder, a URL or docker-image://IMAGE",
                _ when ComposeBuild.ServiceOf(value) is not null => null,
                _ when isRemote && !ComposeBuild.IsUrl(value) => "is a folder, which needs a folder as the context",
                _ => null,
            };
            if (why is not null)
                yield return new(at, $"{map.Subject}.additional_contexts.{name} {why}");
        }

        BuildBlocker Blocker(string key, string why) => new(map.LocationOf(key)!.Value, $"{map.Subject}.{key} {why}");
    }
}
