using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses the keys <c>post_start</c> and <c>pre_stop</c>.</summary>
internal static class HookParser
{
    internal static LifecycleHooks? Read(MapReader body, ParserContext context)
    {
        var hooks = new LifecycleHooks { PostStart = Read(body, "post_start", context), PreStop = Read(body, "pre_stop", context) };
        return hooks is { PostStart.Count: 0, PreStop.Count: 0 } ? null : hooks;
    }

    private static List<LifecycleHook> Read(MapReader body, string key, ParserContext context)
    {
        var hooks = new List<LifecycleHook>();
        foreach (var item in body.Items(key))
        {
            if (item is not MappingNode mapping)
            {
                body.Wrong(item, key, "a list of mappings with a 'command'");
                continue;
            }

            var map = body.Nested(mapping, key);
            if (map.Lacks("command"))
                map.Problems.Add(map.At, $"{map.Subject} needs a 'command'");
            hooks.Add(new LifecycleHook
            {
                Command = map.Words("command") ?? [],
                User = map.TextOrNumber("user"),
                Privileged = map.Flag("privileged") ?? false,
                Dir = map.Text("working_dir"),
                Env = [.. context.Variables(map, "environment").OrderBy(v => v.Key, StringComparer.Ordinal)
                    .Select(v => $"{v.Key}={v.Value}")],
            });
            map.Close();
        }

        return hooks;
    }
}
