using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Quotas;

namespace Orchestrator.Cli.Commands.Users;

/// <summary>Reads <c>--quota</c>, and shows a quota with its use.</summary>
internal static class QuotaFlag
{
    private const string NoLimit = "none";

    internal static Option<string[]> Create() => Flags.List("--quota",
        "Limit a deployer's stacks and previews together, as in memory=4g,cpus=2,replicas=20,disk=10g. Other keys keep their values. "
        + "KEY=none removes one limit, and none removes all", "limits");

    /// <summary>Null if the flag is not given. Without limits the result is empty, because null leaves a quota as it is.</summary>
    internal static QuotaAmounts? Read(Invocation call, Option<string[]> flag, QuotaAmounts? old) =>
        call.Get(flag) is [_, ..] texts ? texts.Aggregate(old ?? QuotaAmounts.None, (quota, text) => Edit(quota, flag.Name, text)) : null;

    /// <summary>As in <c>memory 1GiB/4GiB, cpus 0.5/2</c>.</summary>
    internal static string Describe(QuotaAmounts? quota, QuotaUse? use)
    {
        var limits =
            from one in QuotaResource.ListLimits(quota)
            let used = one.Resource.In(use?.Total ?? QuotaAmounts.None)
            select $"{one.Resource.Key} {one.Resource.Describe(used)}/{one.Resource.Describe(one.Limit)}";
        return string.Join(", ", limits) + Note("without limits", use?.UnlimitedServices) + Note("paused", use?.PausedServices);

        static string Note(string title, IReadOnlyList<string>? services) =>
            services is [_, ..] ? $"; {title}: {string.Join(", ", services)}" : "";
    }

    private static QuotaAmounts Edit(QuotaAmounts quota, string flag, string text)
    {
        if (text == NoLimit)
            return QuotaAmounts.None;
        var fields = new FlagFields(flag, text);
        foreach (var resource in QuotaResource.All)
        {
            if (fields.Once(resource.Key) is { } value)
                quota = resource.With(quota, value == NoLimit ? null : fields.Parse(resource.Key, given => Parse(resource, given)));
        }

        fields.Check();
        return quota;
    }

    private static Parsed<long> Parse(QuotaResource resource, string text)
    {
        if (resource == QuotaResource.Cpus)
            return CpuAmounts.Parse(text);
        if (resource != QuotaResource.Replicas)
            return ByteSize.Parse(text, "a size", out var problem) is { } bytes ? bytes : Parsed<long>.Not(problem);
        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? count
            : Parsed<long>.Not($"'{text}' is not a whole number");
    }
}
