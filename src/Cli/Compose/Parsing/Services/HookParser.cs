using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the keys <c>pre_start</c>, <c>post_start</c> and <c>pre_stop</c>.</summary>
internal static class HookParser
{
    internal static LifecycleHooks? Read(MapReader body, ParserContext context)
    {
        var hooks = new LifecycleHooks { PostStart = Read(body, "post_start", context), PreStop = Read(body, "pre_stop", context) };
        return hooks is { PostStart.Count: 0, PreStop.Count: 0 } ? null : hooks;
    }

    internal static List<ComposePreStart> ReadPreStart(MapReader body, ParserContext context) =>
        body.Mappings("pre_start", "command", map => PreStart(map, context));

    private static ComposePreStart PreStart(MapReader map, ParserContext context)
    {
        if (map.Lacks("command") && map.Lacks("image"))
            map.Problems.Add(map.At, $"{map.Subject} needs a 'command' or an 'image'");
        if (map.Flag("per_replica") == true)
            map.Refuse("per_replica", "does not work, as in Compose: a hook runs once for all replicas");
        return new ComposePreStart(map.At, map.Text("image"), Hook(map, context));
    }

    private static List<LifecycleHook> Read(MapReader body, string key, ParserContext context) => body.Mappings(key, "command", map =>
    {
        if (map.Lacks("command"))
            map.Problems.Add(map.At, $"{map.Subject} needs a 'command'");
        return Hook(map, context);
    });

    private static LifecycleHook Hook(MapReader map, ParserContext context) => new()
    {
        Command = map.Words("command") ?? [],
        User = map.TextOrNumber("user"),
        Privileged = map.Flag("privileged") ?? false,
        Dir = map.Text("working_dir"),
        Env = [.. context.Variables(map, "environment").OrderBy(v => v.Key, StringComparer.Ordinal).Select(v => $"{v.Key}={v.Value}")],
    };
}
