using System.Globalization;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary><c>--gpus</c>: <c>all</c>, a number, or fields as in <c>driver=nvidia,"device=0,1",capabilities=compute</c>.</summary>
internal static class GpuFlag
{
    internal static DeviceRequest Parse(string text)
    {
        var fields = Fields(text);
        if (fields.Keys.Except(["count", "driver", "device", "capabilities", "options"], StringComparer.Ordinal).FirstOrDefault() is { } key)
            throw Invalid(text, $"'{key}' is not one of count, device, driver and capabilities");
        var ids = fields.GetValueOrDefault("device")?.Split(',') ?? [];
        return new()
        {
            Driver = fields.GetValueOrDefault("driver", ""),
            Count = fields.GetValueOrDefault("count") switch
            {
                null => ids.Length > 0 ? 0 : 1,
                "all" => DeviceRequest.All,
                var count => long.TryParse(count, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
                    ? number
                    : throw Invalid(text, $"the count '{count}' is neither a number nor all"),
            },
            DeviceIds = ids,
            Capabilities = [[.. (fields.GetValueOrDefault("capabilities")?.Split(',') ?? []).Union(["gpu"], StringComparer.Ordinal)]],
            Options = FlagValues.Pairs(new Dictionary<string, string>(StringComparer.Ordinal), fields.GetValueOrDefault("options")?.Split(',')),
        };
    }

    /// <summary>A field without a name is the count. After <c>device=</c> it is a further device, so that no quotes are needed.</summary>
    private static Dictionary<string, string> Fields(string text)
    {
        var (fields, last) = (new Dictionary<string, string>(StringComparer.Ordinal), "");
        foreach (var pair in FlagValues.Fields(text).Select(field => field.Split('=', 2)))
        {
            if (pair.Length == 1 && last is "device" or "capabilities")
                fields[last] += $",{pair[0]}";
            else if (!fields.TryAdd(last = pair.Length == 1 ? "count" : pair[0], pair[^1]))
                throw Invalid(text, $"'{last}' is given twice");
        }

        return fields.Count > 0 ? fields : throw Invalid(text, "write all, a number, or device=ID");
    }

    private static CommandException Invalid(string text, string problem) => new($"invalid argument \"{text}\" for --gpus: {problem}");
}
