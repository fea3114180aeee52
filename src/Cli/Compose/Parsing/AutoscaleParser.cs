using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Parses a service's <c>x-orch.autoscale</c>. The spec's validation judges the values together.</summary>
internal static class AutoscaleParser
{
    /// <summary>Null if the key is absent, or has an invalid value.</summary>
    internal static AutoscaleConfig? Read(MapReader extension)
    {
        if (extension.Map("autoscale") is not { } map)
            return null;
        var config = new AutoscaleConfig();
        foreach (var key in AutoscaleOptions.Keys)
        {
            if ((key is "min" or "max" ? map.NumberOrText(key) : map.TextOrNumber(key)) is not { } text)
                continue;
            if (AutoscaleOptions.Set(config, key, text) is { } next)
                config = next;
            else
                map.Problems.Add(map.Take(key)!.At, $"{map.Subject}.{key} {AutoscaleOptions.DescribeInvalid(key, text)}");
        }

        map.Close();
        return map.IsRefused([.. AutoscaleOptions.Keys]) ? null : config;
    }
}
