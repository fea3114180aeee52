using System.Text.RegularExpressions;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Manager.Deploys;
using Orchestrator.Tests.Unit.Manual;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>
/// Adds, changes and removes each key of a stack file. <c>key-plans.txt</c> has the resulting keys of the plan and the decision for a
/// deployer without grants. <c>ORCH_GOLDEN=write</c> writes that file.
/// </summary>
public sealed partial class KeyPlanTests
{
    private const string Base = """
        x-orch: {dialect: compose}
        services: {web: {image: "web:1"}, db: {image: "db:1", healthcheck: {test: [CMD, ok]}}}
        networks: {one: {}, two: {}}
        volumes: {one: {}, two: {}}
        secrets: {a: {environment: A}, b: {environment: B}}
        configs: {a: {content: a}, b: {content: b}}
        """;

    /// <summary>The code that reads these mappings also reads another one, which has the samples.</summary>
    private static readonly string[] Twins =
    [
        "x-orch.volumes", "services.NAME.gpus", "services.NAME.volumes[].x-orch", "services.NAME.blkio_config.device_write_bps",
        "services.NAME.blkio_config.device_read_iops", "services.NAME.blkio_config.device_write_iops", "services.NAME.configs[]",
        "services.NAME.deploy.rollback_config", "services.NAME.pre_stop[]", "services.NAME.x-orch.readiness", "volumes.NAME.external.name",
        "services.NAME.env_file.format", "services.NAME.env_file.path", "services.NAME.env_file.required",
    ];

    [Fact]
    public void Every_key_has_samples_or_stays_in_the_client() => Assert.Equal("", string.Join(' ',
        from key in StackKeyProbe.All
        where key is { Support: KeySupport.Accepted, HasKeys: false } && !KeyCase.All.ContainsKey(key.Path)
        where !KeyCase.ClientKeys.Concat(Twins).Any(other => Regex.IsMatch(
            key.Path, $@"^{Regex.Escape(other)}($|\.|\[)", RegexOptions.None, Regex.InfiniteMatchTimeout))
        select key.Path));

    [Fact]
    public async Task Adding_changing_and_removing_a_key_gives_a_line_of_the_plan_and_a_decision_for_a_deployer()
    {
        var lines = new List<string>();
        foreach (var key in KeyCase.All.Values)
        {
            string[] results =
            [
                await TryAsync(key, null, key.First), await TryAsync(key, key.First, key.Second),
                await TryAsync(key, key.Second ?? key.First, null),
            ];
            lines.Add($"{key.Path}: {string.Join(" / ", results.Distinct().Count() == 1 ? results[..1] : results)}");
        }

        var path = Checkout.At("tests/unit/Across/key-plans.txt");
        if (Environment.GetEnvironmentVariable("ORCH_GOLDEN") == "write")
            await File.WriteAllLinesAsync(path, lines);
        Assert.Equal("", string.Join('\n', lines.Where(line => Silent().IsMatch(KeptValue().Replace(line, "")))));
        Assert.Equal(await File.ReadAllLinesAsync(path), lines);
    }

    private static async Task<string> TryAsync(KeyCase key, string? before, string? after)
    {
        var scene = new FileScene();
        var (old, next) = (Read(key, before), Read(key, after));
        if (old.File is null || next.File is null)
            return $"INVALID {old.Problems.Concat(next.Problems).First().Message}";
        var first = await scene.DeployAsync(null, StackConversion.Convert(old.File, "shop", prune: false));
        if (first.Status != 200)
            return $"INVALID {FileScene.MessageOf(first)}";
        var spec = StackConversion.Convert(next.File, "shop", prune: true);
        var call = await scene.SendAsync(null, "POST", "/orch/stacks/shop/preview?plan=1&force=1", spec);
        if (call.Status != 200)
            return $"refused: {ModelJson.Read<ProblemsReply>(call.Bytes).Problems[0].Message}";
        var decision = FileScene.MessageOf(await scene.SendAsync("ci", "POST", "/orch/stacks/shop/preview?plan=1&force=1", spec));
        return $"{Describe(ModelJson.Read<StackDryRun>(call.Bytes).Plan!)} ({Summarize(decision)})";
    }

    private static ComposeResult Read(KeyCase key, string? value) =>
        ComposeReader.Read(FileScene.Inputs(Base, key.Context, key.ToFile(value)));

    private static string Describe(ChangePlan plan) => plan.Changes
        .SelectMany(change => change.Action == StackAction.Updated ? change.Settings.Select(setting => setting.Key!) : [change.Kind])
        .Concat(plan.Notices.Select(_ => "a notice")).Distinct().ToList() is [_, ..] keys ? string.Join(", ", keys) : "NOTHING";

    private static string Summarize(string refusal) => Grant().Matches(refusal).Select(match => match.Groups["kind"].Value).Distinct()
        .DefaultIfEmpty(refusal.Length == 0 ? "allowed" : "admins only").Aggregate((a, b) => $"{a}, {b}");

    [GeneratedRegex("--grant-add '?(?<kind>[a-z-]+)", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Grant();

    [GeneratedRegex($"NOTHING|INVALID|{ServiceDiff.OtherKey}", RegexOptions.CultureInvariant)]
    private static partial Regex Silent();

    /// <summary>
    /// A network keeps its addresses when its file no longer chooses them. Stock clients add and omit the platforms of an image at will,
    /// so a spec without any equals one with some.
    /// </summary>
    [GeneratedRegex(
        @"(?<=^networks\.NAME\.ipam\..* / )NOTHING \(allowed\)$|(?<=^services\.NAME\.platform:.*)NOTHING", RegexOptions.CultureInvariant)]
    private static partial Regex KeptValue();
}
