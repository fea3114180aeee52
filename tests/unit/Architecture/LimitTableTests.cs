using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>The numbers in the tables of limits are those of the code.</summary>
public sealed partial class LimitTableTests
{
    private static readonly ILookup<string, Type> TypesByName = OwnTypes.All.ToLookup(type => type.Name, StringComparer.Ordinal);

    /// <summary>The constants for the numbers of each row, in the order of the page.</summary>
    private static readonly string[][] Rows =
    [
        ["FileText.MaxBytes"],
        ["BoundedYamlParser.MaxValues"],
        ["StackDeployApi.MaxStackBytes"],
        ["FileManifest.MaxEntries", "FileManifest.MaxBytes"],
        ["StackEnv.MaxVariables", "StackEnv.MaxCharacters"],
        ["StackInputs.MaxTextCharacters"],
        ["PayloadValidation.MaxSecretBytes"],
        ["PayloadValidation.MaxConfigBytes"],
        ["ServiceHistory.MaxRevisions", "StackHistory.MaxBytes"],
        ["PreviewRules.MaxExpireAfter"],
        ["WatchedBuild.Timeout"],

        ["ServiceSpecValidation.MaxTasks"],
        ["KeptAddresses.MaxReplicas"],
        ["MemberSets.MaxMembers"],
        ["SpecLimit.MaxBytes"],
        ["CanaryOptions.MaxTime"],
        ["ScheduleOptions.MaxTime"],
        ["ScheduleOptions.MaxHistory"],
        ["AutoscaleOptions.MaxTime"],
        ["AutoscaleSignalValidation.MaxWindows"],
        ["MetricReader.Timeout"],
        ["AffinityValidation.MaxNames"],
        ["DeregistrationDelay.Max"],
        ["SandboxLinks.MaxBridgePorts"],

        ["RouteValidation.MaxRoutes"],
        ["TcpRouteChecks.MaxPorts"],
        ["RouteValidation.MaxHeaders"],
        ["RouteValidation.MaxListItems"],
        ["RoutePatterns.MaxPatterns", "RoutePatterns.MaxLength"],
        ["TraefikLabels.MaxTextLength", "TraefikLabels.MaxRouters"],
        ["RouteChecks.MaxPageBytes"],
        ["PasswordLines.MaxBcryptCost"],

        ["ProxyOptions.DefaultMaxConnections"],
        ["ProxyOptions.DefaultMaxServiceRequests"],
        ["HttpFrontend.MaxStreams"],
        ["HttpFrontend.MaxRequestLineBytes"],
        ["HttpFrontend.MaxHeaders", "HttpFrontend.MaxHeaderBytes"],
        ["Http1Connection.MaxHeadBytes"],
        ["RequestBody.MaxReplayBytes"],
        ["HttpFrontend.HeadersTimeout"],
        ["HttpFrontend.KeepAliveTimeout"],
        ["ProxyOptions.DefaultIdleTimeout"],
        ["ProxyOptions.DefaultStreamTimeout"],
        ["ProxyOptions.DefaultBackendWait"],
        ["ProxyOptions.DefaultStartWait"],
        ["ForwardAuth.Timeout"],
        ["ProxyServer.HandoverGrace"],
        ["AccessLog.MaxEntries"],
        ["AccessLogFile.DefaultMaxBytes", "AccessLogFile.MaxRotated"],

        ["VolumeKeys.MaxCopies"],
        ["VolumeKeys.MaxEvery"],
        ["CopyLimits.DefaultMaxFreeze"],
        ["CopyLimits.DefaultMaxSpoolBytes"],
        ["FailoverPolicy.MaxLease"],
        ["KeptVolumePlan.SourceRetention"],
        ["NodeVolumes.MaxPlain"],

        ["OverlayMount.MaxLayers"],
        ["FreeSpaceGuard.MaxLayerBytes"],
        ["DockerfileParser.MaxInstructions"],
        ["BuildInputs.MaxSecretBytes"],
        ["RegistrySteps.MaxManifests"],
        ["RegistrySteps.MaxTokens"],

        ["NotificationConfig.MaxReceivers"],
        ["AlertPlan.MaxAlerts"],
        ["Notification.MaxPending"],
        ["ProblemRecord.MaxCount"],
        ["RebalancePlan.MaxMoves"],
        ["ApiRequest.MaxJsonBytes"],
        ["EntryLimits.MaxCommandBytes"],
        ["SwarmRestoreRequest.MaxBackupBytes"],
    ];

    [Fact]
    public void Every_number_of_the_tables_is_that_of_its_constant()
    {
        var rows = File.ReadAllText(Checkout.At("docs/reference/limits.md")).Split("\n\n")
            .Where(paragraph => paragraph.StartsWith("| limit | maximum |", StringComparison.Ordinal))
            .SelectMany(table => table.Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(2))
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries)).ToList();
        Assert.Equal(Rows.Length, rows.Count);
        Assert.All(rows.Zip(Rows), row => Assert.Equal(
            $"{row.First[1]}: {string.Join(", ", row.Second.Select(Constant))}",
            $"{row.First[1]}: {string.Join(", ", Amount().Matches(row.First[2]).Select(Value))}"));
    }

    /// <summary>In bytes or seconds.</summary>
    private static long Value(Match amount) =>
        long.Parse(amount.Groups["number"].Value, NumberStyles.AllowThousands, CultureInfo.InvariantCulture)
        * amount.Groups["unit"].Value switch
        {
            "KiB" => 1 << 10, "MiB" => 1 << 20, "GB" or "GiB" => 1 << 30, "minutes" => 60, "hours" => 3600, "days" => 86_400, _ => 1,
        };

    private static long Constant(string name)
    {
        var value = TypesByName[name.Split('.')[0]]
            .Select(type => type.GetField(name.Split('.')[1], BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
            .OfType<FieldInfo>().Single().GetValue(null);
        return value is TimeSpan time ? (long)time.TotalSeconds : Convert.ToInt64(value, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex("(?<number>[0-9]+(,[0-9]{3})*)( (?<unit>KiB|MiB|GiB|GB|minutes|hours|days))?",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Amount();
}
