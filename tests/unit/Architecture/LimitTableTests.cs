using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>The numbers in the table of limits are those of the code.</summary>
public sealed partial class LimitTableTests
{
    private static readonly ILookup<string, Type> TypesByName = OwnTypes.All.ToLookup(type => type.Name, StringComparer.Ordinal);

    private const string JsonDepth = "the framework's depth of JSON", HeadersTimeout = "Kestrel's time for headers";

    /// <summary>The constants for the numbers of each row, in the order of the table.</summary>
    private static readonly string[][] Rows =
    [
        ["FileText.MaxBytes"],
        ["BoundedYamlParser.MaxValues"],
        ["BoundedYamlParser.MaxLevels"],
        ["ComposeYaml.MaxKeyLength"],
        ["Interpolation.MaxLevels"],
        ["Interpolation.MaxCharacters"],
        ["StackBudget.MaxValues", "StackBudget.MaxCharacters", "PortParser.ValuesPerPort"],
        ["StackLoader.MaxFiles", "IncludeStep.MaxLevels"],
        ["DependencyChecks.MaxCycles"],
        ["ProblemList.MaxProblems"],
        ["FileManifest.MaxEntries", "FileManifest.MaxBytes"],
        ["FileImageWriter.MaxNameBytes", "FileImageWriter.MaxLinkBytes"],
        ["StackDeployApi.MaxStackBytes"],
        ["StackEnv.MaxVariables", "StackEnv.MaxCharacters"],
        ["StackInputs.MaxTextCharacters"],
        ["PreviewRules.MaxExpireAfter"],
        ["ServiceEntry.TaskTimeout"],
        ["OneOffPermit.MaxCount", "OneOffRunner.Grace"],
        ["PayloadValidation.MaxSecretBytes"],
        ["PayloadValidation.MaxConfigBytes"],
        ["ServiceSpecValidation.MaxTasks"],
        ["KeptAddresses.MaxReplicas"],
        ["CanaryOptions.MaxTime"],
        ["ScheduleOptions.MaxTime", "ScheduleOptions.MaxHistory"],
        ["AutoscaleOptions.MaxTime"],
        ["AutoscaleSignalValidation.MaxWindows", "MetricReader.Timeout"],
        ["AffinityValidation.MaxNames"],
        ["RouteValidation.MaxRoutes", "RouteValidation.MaxTotalLength"],
        ["TcpRouteChecks.MaxPorts"],
        ["RouteValidation.MaxHeaders", "RouteValidation.MaxListItems", "RouteValidation.MaxTextLength"],
        ["RoutePatterns.MaxPatterns", "RoutePatterns.MaxLength"],
        ["ProxyValidation.MaxTraefikLength"],
        ["TraefikLabels.MaxTextLength", "TraefikLabels.MaxRouters"],
        ["TraefikMiddlewares.MaxMiddlewares", "TraefikRule.MaxDepth"],
        ["ProxyValidation.MaxRootsLength"],
        ["VolumeKeys.MaxCopies"],
        ["VolumeKeys.MaxEvery"],
        ["CopyLimits.DefaultMaxFreeze"],
        ["CopyLimits.DefaultMaxSpoolBytes"],
        ["FreezerService.MaxFreeze"],
        ["FailoverPolicy.MaxLease"],
        ["KeptVolumePlan.SourceRetention"],
        ["VolumeReports.MaxCopiesOfNode"],
        ["NodeVolumes.MaxPlain"],
        ["OwnedVolumeApi.MaxNameLength"],
        ["MemberSets.MaxMembers"],
        ["GenericResourceValidation.MaxEntries"],
        ["CdiRegistry.MaxFileBytes"],
        ["RebalancePlan.MaxMoves"],
        ["WhatIfApi.ScenarioTimeout", "WhatIfApi.SurveyTimeout"],
        ["WhatIfApi.MaxTasks"],
        ["ClusterVolumeValidation.MaxNameLength"],
        ["ProblemRecord.MaxCount"],
        ["NotificationConfig.MaxReceivers", "AlertPlan.MaxAlerts", "Notification.MaxPending"],
        ["SpecLimit.MaxBytes"],
        ["ServiceHistory.MaxRevisions", "ServiceHistory.MaxBytes"],
        ["ServiceHistory.MaxRevisions", "StackHistory.MaxBytes"],
        ["EntryLimits.MaxEntryBytes"],
        ["EntryLimits.MaxCommandBytes"],
        ["PortSet.MaxPorts"],
        ["DeregistrationDelay.Max"],
        ["TaskTemplate.MaxCharacters"],
        ["ProxyOptions.DefaultMaxConnections"],
        ["MemoryBudget.MinBytes"],
        ["ProxyOptions.DefaultMaxServiceRequests", "BackendBalancer.MaxWaiting"],
        ["ProxyOptions.DefaultHandshakeTimeout", "HttpFrontend.HeadersTimeout"],
        ["HttpFrontend.KeepAliveTimeout"],
        ["ProxyOptions.DefaultStreamTimeout"],
        ["HttpFrontend.MaxRequestLineBytes", "HttpFrontend.MaxHeaders", "HttpFrontend.MaxHeaderBytes", "ProxyProtocol.MaxHeaderBytes"],
        ["HttpFrontend.MaxStreams", "ClientConnection.MaxCancelled"],
        ["ProxyOptions.DefaultConnectTimeout", "ProxyOptions.DefaultBackendWait"],
        ["ProxyOptions.DefaultStartWait"],
        ["ProxyOptions.DefaultIdleTimeout", "ProxyOptions.DefaultStreamTimeout"],
        ["ForwardAuth.Timeout"],
        ["Http1Connection.MaxHeadBytes"],
        ["RequestBody.MaxReplayBytes"],
        ["RouteChecks.MaxPageBytes"],
        ["BackendHealth.MaxEjection"],
        ["RateLimiter.MaxBuckets"],
        ["BasicAuthenticator.MaxCredentialBytes", "PasswordLines.MaxBcryptCost"],
        ["BasicAuthenticator.MaxWaitingForClient", "BasicAuthenticator.MaxWaitingForRoute", "BasicAuthenticator.MaxWaiting"],
        ["AccessLog.MaxEntries", "AccessLog.MaxTextLength"],
        ["AccessLogFile.DefaultMaxBytes", "AccessLogFile.MaxRotated"],
        ["ProxyServer.HandoverGrace", "ProxyServer.StopGrace"],
        ["SandboxLinks.MaxBridgePorts"],
        ["InputFile.MaxBytes"],
        ["LogRetention.MaxTasksOfService"],
        ["InputFile.MaxBytes"],
        ["DockerfileParser.MaxInstructions"],
        ["DockerfileParser.MaxDocuments"],
        ["VariableExpander.MaxLevels"],
        ["BuildVariables.MaxCharacters"],
        ["DockerfileProblems.MaxProblems"],
        ["BuildInputs.MaxSecretBytes"],
        ["BuildExtras.MaxBytes"],
        ["OverlayMount.MaxLayers"],
        ["FreeSpaceGuard.MaxLayerBytes"],
        ["RegistryResponseReader.MaxDocumentBytes"],
        ["ArchiveIndex.MaxDocumentBytes"],
        ["EntryPath.MaxLevels", "EntryPath.MaxLength"],
        ["TarScanner.MaxMetaBytes", "TarScanner.MaxGlobalBytes"],
        ["ManifestPlan.MaxManifestBytes", "ManifestPlan.MaxReferences"],
        ["RegistrySteps.MaxManifests"],
        ["RegistrySteps.MaxTokens"],
        ["Uploads.MaxOpen", "Uploads.IdleTimeout"],
        ["CertificateChain.MaxCertificates"],
        ["AcmeTransport.MaxResponseBytes", "AcmeTransport.Timeout"],
        ["DnsProgram.Timeout", "DnsChallenges.MaxPropagation"],
        ["ApiTransport.MaxResponseBytes", "ApiTransport.Timeout", "ApiTransport.MaxPages"],
        ["AddressRecordPlan.MaxCheckedBelowWildcard"],
        ["GitCheckout.Timeout"],
        ["WatchedBuild.Timeout"],
        ["ApiLimits.MaxHeadBytes"],
        ["ApiRequest.MaxJsonBytes"],
        [JsonDepth],
        ["TlsEndpoint.Timeout"],
        [HeadersTimeout],
        ["EngineEvents.WatcherCapacity"],
        ["ContainerFilter.NameTimeout"],
        ["InputFile.MaxBytes"],
        ["ContextTransfer.MaxBytes"],
        ["SwarmRestoreRequest.MaxBackupBytes"],
        ["TemplateParser.MaxLevels"],
        ["RenderBudget.MaxSteps", "RenderBudget.MaxCharacters"],
        ["Printf.MaxWidth"],
        ["NodeRestart.Timeout"],
        ["ReleaseSite.IdleTimeout", "ReleaseSite.MaxPackageBytes"],
    ];

    [Fact]
    public void Every_number_of_the_table_is_that_of_its_constant()
    {
        var table = File.ReadLines(Checkout.At("docs/reference/limits.md")).SkipWhile(line => !line.StartsWith('|'))
            .TakeWhile(line => line.StartsWith('|')).Skip(2)
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries)).ToList();
        Assert.Equal(Rows.Length, table.Count);
        Assert.All(table.Zip(Rows), row => Assert.Equal(
            $"{row.First[2]}: {string.Join(", ", row.Second.Select(Constant))}",
            $"{row.First[2]}: {string.Join(", ", Amount().Matches(row.First[3]).Select(Value))}"));
    }

    /// <summary>In bytes or seconds.</summary>
    private static long Value(Match amount) =>
        long.Parse(amount.Groups["number"].Value, NumberStyles.AllowThousands, CultureInfo.InvariantCulture)
        * amount.Groups["unit"].Value
            switch { "KiB" => 1 << 10, "MiB" => 1 << 20, "GB" or "GiB" => 1 << 30, "minutes" => 60, "hours" => 3600, "days" => 86_400, _ => 1 };

    private static long Constant(string name)
    {
        object? value = name switch
        {
            JsonDepth => new Utf8JsonReader(ReadOnlySpan<byte>.Empty).CurrentState.Options.MaxDepth,
            HeadersTimeout => new KestrelServerLimits().RequestHeadersTimeout,
            _ => TypesByName[name.Split('.')[0]]
                .Select(type => type.GetField(name.Split('.')[1], BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic))
                .OfType<FieldInfo>().Single().GetValue(null),
        };
        return value is TimeSpan time ? (long)time.TotalSeconds : Convert.ToInt64(value, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex("(?<number>[0-9]+(,[0-9]{3})*)( (?<unit>KiB|MiB|GiB|GB|minutes|hours|days))?",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Amount();
}
