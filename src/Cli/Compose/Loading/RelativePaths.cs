using Orchestrator.Cli.Compose.Merging;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Loading;

/// <summary>Makes the paths in a stack file absolute, so that they do not depend on the folder where the file is read.</summary>
internal sealed class RelativePaths(Func<string, string> absolute)
{
    internal MappingNode ResolveFile(MappingNode file) =>
        file.Each("services", service => ResolveService(service.Change("build", WithContext)))
            .Each("secrets", ResolvePayload).Each("configs", ResolvePayload).Each("volumes", ResolveDevice);

    internal MappingNode ResolveService(MappingNode service) => service
        .Change("build", Build)
        .Change("env_file", Files)
        .Change("label_file", Files)
        .Change("volumes", volumes => Items(volumes, Volume))
        .Change("security_opt", options => Items(options, SecurityOption));

    private MappingNode ResolvePayload(MappingNode payload) => payload.Change("file", Absolute);

    private MappingNode ResolveDevice(MappingNode volume) => BoundVolumes.FindFolder(volume) is null
        ? volume
        : volume.Change("driver_opts", options => ((MappingNode)options).Change("device", BindSource));

    private static ComposeNode Items(ComposeNode node, Func<ComposeNode, ComposeNode> change) =>
        node is SequenceNode list ? list with { Items = [.. list.Items.Select(change)] } : node;

    private ComposeNode Files(ComposeNode node) => node switch
    {
        SequenceNode list => Items(list, Files),
        MappingNode map => map.Change("path", Absolute),
        _ => Absolute(node),
    };

    /// <summary>A build without a context uses the folder of its file.</summary>
    private static ComposeNode WithContext(ComposeNode build) =>
        build is MappingNode map && map.Find("context")?.Value is null or ScalarNode { IsEmpty: true }
            ? map.With("context", new ScalarNode(map.At, ".", ScalarForm.Quoted))
            : build;

    private ComposeNode Build(ComposeNode build) => build is MappingNode map
        ? map.Change("context", Context).Change("additional_contexts", pairs => Values(pairs, FurtherContext))
            .Change("ssh", pairs => Values(pairs, Absolute))
        : Context(build);

    private ComposeNode Context(ComposeNode node) => node is ScalarNode scalar && ComposeBuild.IsUrl(scalar.Text) ? node : Absolute(node);

    private ComposeNode FurtherContext(ComposeNode node) =>
        node is ScalarNode scalar && ComposeBuild.ServiceOf(scalar.Text) is not null ? node : Context(node);

    /// <summary>Changes the values of a mapping, or of a list of <c>NAME=value</c>. Empty values stay.</summary>
    private static ComposeNode Values(ComposeNode pairs, Func<ComposeNode, ComposeNode> change) => pairs is MappingNode map
        ? map with { Entries = [.. map.Entries.Select(e => e.Value is ScalarNode { Text: "" } ? e : e with { Value = change(e.Value) })] }
        : Items(pairs, item => item is ScalarNode pair && pair.Text.Split('=', 2) is [var name, { Length: > 0 } value]
            && change(pair with { Text = value }) is ScalarNode changed ? pair with { Text = $"{name}={changed.Text}" } : item);

    /// <summary>
    /// In the short form only a source that begins with a dot or a tilde is a relative path. Any other word is the name of a volume.
    /// </summary>
    private ComposeNode Volume(ComposeNode node) => node switch
    {
        ScalarNode { Text: ['.' or '~', ..] } volume when volume.Text.Split(':', 2) is [var source, var rest] =>
            volume with { Text = $"{absolute(source)}:{rest}", WasRelative = true },
        MappingNode map when map.Find("type")?.Value is ScalarNode { Text: "bind" } =>
            map.Change("source", BindSource).Change("src", BindSource),
        _ => node,
    };

    private ComposeNode BindSource(ComposeNode node) => node is ScalarNode { Text: [not '/', ..] } && Absolute(node) is ScalarNode source
        ? source with { WasRelative = true }
        : Absolute(node);

    private ComposeNode SecurityOption(ComposeNode node) =>
        node is ScalarNode { Text: ['s', 'e', 'c', 'c', 'o', 'm', 'p', ':' or '=', .. { Length: > 0 } profile] } option
            && profile is not ("unconfined" or "default" or "builtin")
            ? option with { Text = $"seccomp:{absolute(profile)}" }
            : node;

    private ComposeNode Absolute(ComposeNode node) =>
        node is ScalarNode { IsEmpty: false } scalar ? scalar with { Text = absolute(scalar.Text) } : node;
}
