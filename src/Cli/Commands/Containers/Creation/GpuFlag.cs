using System.Globalization;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Containers.Creation;

/// <summary><c>--gpus</c>: <c>all</c>, a number, or fields as in <c>driver=nvidia,"device=0,1",capabilities=compute</c>.</summary>
internal static class GpuFlag
{
    internal static DeviceRequest Parse(string text)
    {
        var fields = new FlagFields("--gpus", text, Named(FlagFields.Split("--gpus", text)));
        var (count, ids) = (fields.Once("count"), List("device"));
        long number = count == "all" ? DeviceRequest.All : ids.Length > 0 ? 0 : 1;
        if (count is not (null or "all") && !long.TryParse(count, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out number))
            fields.Fail($"the count '{count}' is neither a number nor all");
        var request = new DeviceRequest
        {
            Driver = fields.Once("driver") ?? "",
            Count = number,
            DeviceIds = ids,
            Capabilities = [[.. List("capabilities").Union(["gpu"], StringComparer.Ordinal)]],
            Options = FlagValues.Pairs(new Dictionary<string, string>(StringComparer.Ordinal), List("options")),
        };
        fields.Check();
        return request;

        string[] List(string key) => fields.Once(key)?.Split(',') ?? [];
    }

    /// <summary>A field without a name is the count. After <c>device=</c> it is a further device, so that no quotes are needed.</summary>
    private static List<CsvField> Named(List<CsvField> given)
    {
        List<CsvField> named = [];
        foreach (var one in given)
        {
            if (one.Value is null && named is [.., { Key: "device" or "capabilities" } last])
                named[^1] = new($"{last.Text},{one.Text}");
            else
                named.Add(one.Value is null ? new($"count={one.Text}") : one);
        }

        return named;
    }
}
