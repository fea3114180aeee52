using System.Collections.Immutable;
using System.Text;
using System.Text.Unicode;
using Orchestrator.Cli.Compose.Loading;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Conversion;

/// <summary>
/// Makes a stack file that means the same in another folder and another shell: it contains the values of variables, env files and config
/// files, and its paths are absolute. Secrets stay in their files and variables, because a stack file is not kept secret.
/// </summary>
internal static class StandaloneFile
{
    internal static MappingNode Build(ComposeFile file, Func<string, string> absolute)
    {
        var services = file.Services.ToDictionary(s => s.Name, StringComparer.Ordinal);
        var configs = file.Configs.ToDictionary(c => c.Key, StringComparer.Ordinal);
        var secrets = file.Secrets.ToDictionary(s => s.Key, StringComparer.Ordinal);
        var document = file.Source
            .Change("services", all => all is MappingNode map ? map with { Entries = Each(map, services, Service) } : all)
            .Change("secrets", all => all is MappingNode map ? map with { Entries = Each(map, secrets, (body, _) => body) } : all)
            .Change("configs", all => all is MappingNode map ? map with { Entries = Each(map, configs, Config) } : all);
        return new RelativePaths(absolute).ResolveFile(document);
    }

    /// <summary>
    /// Applies the change to every entry, and drops the entries that the parser left out, such as services whose profiles are not enabled.
    /// </summary>
    private static ImmutableArray<MappingEntry> Each<T>(
        MappingNode map, Dictionary<string, T> read, Func<MappingNode, T, MappingNode> change) =>
        [.. map.Entries.Where(e => read.ContainsKey(e.Key))
            .Select(e => e.Value is MappingNode body ? e with { Value = change(body, read[e.Key]) } : e)];

    private static MappingNode Service(MappingNode body, ComposeService service)
    {
        body = body.Without("env_file", "label_file", "profiles");
        body = WithPairs(body, "environment", service.Environment);
        body = WithPairs(body, "labels", Valued(service.Labels));
        if (service.Build is { } build)
            body = body.Change("build", node => node is MappingNode map ? WithPairs(map, "args", Valued(build.Args)) : node);
        body = Hooks(body, "pre_start", [.. service.PreStart.Select(step => step.Hook)]);
        return Hooks(Hooks(body, "post_start", service.Container.Hooks?.PostStart), "pre_stop", service.Container.Hooks?.PreStop);
    }

    private static MappingNode Hooks(MappingNode body, string key, IReadOnlyList<Shared.Model.LifecycleHook>? hooks) =>
        body.Change(key, node => node is SequenceNode list && hooks is not null
        ? list with
        {
            Items = [.. list.Items.Zip(hooks, (item, hook) => item is MappingNode map
                ? map.Change("environment",
                    old => new SequenceNode(old.At, [.. hook.Env.Select(line => new ScalarNode(old.At, line, ScalarForm.Quoted))]))
                : item)],
        }
        : node);

    /// <summary>A config that is not text stays in its file.</summary>
    private static MappingNode Config(MappingNode body, ComposePayload config) =>
        config.Data is { } data && Utf8.IsValid(data) && !data.Contains((byte)0)
        ? body.Without("file", "environment").With("content", new ScalarNode(body.At, Encoding.UTF8.GetString(data), ScalarForm.Quoted))
        : body;

    private static IEnumerable<KeyValuePair<string, string?>> Valued(IEnumerable<KeyValuePair<string, string>> pairs) =>
        pairs.Select(p => KeyValuePair.Create<string, string?>(p.Key, p.Value));

    private static MappingNode WithPairs(MappingNode body, string key, IEnumerable<KeyValuePair<string, string?>> pairs)
    {
        MappingEntry[] entries = [.. pairs.Select(p => new MappingEntry(
            p.Key, body.At, new ScalarNode(body.At, p.Value ?? "", p.Value is null ? ScalarForm.Plain : ScalarForm.Quoted)))];
        return entries.Length == 0 ? body.Without(key) : body.With(key, new MappingNode(body.At, [.. entries]));
    }
}
