using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Verdicts;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.Masking;

/// <summary>
/// The one list of what viewers, a read-only dashboard, and the deployers of other stacks must not read: the confidential fields, and the
/// texts that may repeat them. Such a text is hidden as a whole, because programs quote a value in parts and in other spellings.
/// </summary>
public static class Confidential
{
    public const string Hidden = "(hidden)";

    /// <summary>The plan for output that others read later, such as the log of a CI job.</summary>
    public static ChangePlan WithoutValues(this ChangePlan plan) => plan with
    {
        Changes = [.. plan.Changes.Select(change => change with { Settings = [.. change.Settings.Select(Redact)] })],
    };

    /// <summary>Stands for the node's own message, which names the programs of all stacks.</summary>
    private const string MemoryShortage = "the node is nearly out of memory, or has run out of it: limit a program of yours that grows, "
        + "or ask an admin, who sees the largest users";

    /// <summary>Parts of the names of labels that hold headers for a backend, or a repository's login.</summary>
    private static readonly string[] Labels = ["header", VolumeLabels.BackupTo];

    /// <summary>The attributes of events that hold errors.</summary>
    private static readonly string[] ErrorAttributes = ["error", "reason", "condition.subject", "condition.message"];

    /// <summary>The beginnings of the keys whose values a change shows. Others may hold passwords and drivers' options.</summary>
    private static readonly string[] ShownSettings =
    [
        ChangedSetting.ImageKey, "platform", "ports", "forced updates", "deploy.replicas", "deploy.resources.", "deploy.restart_policy.",
        "deploy.update_config.", "deploy.rollback_config.", "deploy.placement.", "x-orch.autoscale", "x-orch.canary", "x-orch.schedule",
        "x-orch.on_failure", "x-orch.protected", "x-orch.placement", "dialect", "Compose rules",
    ];

    /// <summary>The same for the ends of the keys of volumes.</summary>
    private static readonly string[] ShownVolumeSettings = [".x-orch.data", ".x-orch.copies", ".x-orch.every", ".x-orch.backup.schedule"];

    /// <summary>
    /// The function from a JSON property's owner and value to the value that is shown; null if nothing is hidden. It goes by names, so it
    /// also holds for a new route, and for a new type with such a property.
    /// </summary>
    public static Func<object, object, object?>? Find(Type owner, JsonMember property)
    {
        var isList = property.Type == typeof(IReadOnlyList<string>);
        var isMap = property.Type == typeof(IReadOnlyDictionary<string, string>);
        return property.Name switch
        {
            "Env" when isList => (_, value) => ((IReadOnlyList<string>)value).Select(HideVariable).ToList(),
            "Options" when owner == typeof(Network) || owner == typeof(NetworkCreateRequest) => null,
            "Options" or "Config" or "DriverOpts" or "RequestHeaders" or "ResponseHeaders" when isMap =>
                (_, value) => HideValues(value, _ => true),
            "Labels" when isMap => (_, value) => HideLabels(value, IsLabel),
            "Attributes" when isMap => (_, value) => HideLabels(value, name => ErrorAttributes.Contains(name) || IsLabel(name)),
            "Data" when property.Type == typeof(byte[]) => (_, _) => null,
            "JoinTokens" => (_, _) => null,
            "Inputs" when owner == typeof(StackEnv) => (_, _) => null, // it has a pasted file, and digests of short passwords
            "Users" when owner == typeof(BasicAuthConfig) => (_, value) => ((IReadOnlyList<string>)value).Select(_ => Hidden).ToList(),
            "Conditions" when owner == typeof(HttpRoute) => (_, value) => Redact((IReadOnlyList<RouteCondition>)value),
            "To" when owner == typeof(VolumeBackupPolicy) => (_, _) => Hidden,
            "Url" when owner == typeof(WebhookReceiver) => (_, _) => Hidden,
            "Before" or "After" when owner == typeof(ChangedSetting) =>
                (setting, value) => IsShown((ChangedSetting)setting) ? value : null,

            // The errors of backups and restores name the repository, and that of a start the options of drivers.
            "Error" or "RetentionError" or "RepositoryError"
                when owner == typeof(BackupStatus) || owner == typeof(VolumeStatus) || owner == typeof(VolumeRestore) => (_, _) => Hidden,
            "DatabaseFile" when owner == typeof(VolumeStatus) => (_, _) => Hidden,
            "Problem" or "Error" when owner == typeof(BackupReport) || owner == typeof(ContainerStateReply) =>
                (_, value) => value is "" ? "" : Hidden,
            "Status" when owner == typeof(ServiceTask) =>
                (task, value) => IsErrorOf((ServiceTask)task) ? (ServiceTaskStatus)value with { Err = Hidden } : value,
            "ScheduleStatus" when owner == typeof(Service) => (service, value) => HasDriverOptions(((Service)service).Spec.TaskTemplate)
                ? (ScheduleStatus)value with { Runs = [.. ((ScheduleStatus)value).Runs.Select(HideReason)] }
                : value,
            "Status" when owner == typeof(Node) => (node, _) => Redact((Node)node).Status,
            "Conditions" when owner == typeof(NodeHealth) =>
                (_, value) => ((IReadOnlyList<NodeCondition>)value).Select(Redact).ToList(),
            "Reason" when owner == typeof(Alert) =>
                (alert, value) => alert is Alert { Code: not null, IsConfidential: false } ? value : Hidden,
            _ => null,
        };
    }

    /// <summary>
    /// Only a condition that is about the host alone is shown. Others name volumes, hosts of routes, repositories or any exception.
    /// </summary>
    public static bool IsTextOf(NodeCondition condition) => condition.Type is not (ConditionTypes.DiskPressure or ConditionTypes.ClockSkew
        or ConditionTypes.TunnelDown or ConditionTypes.EncryptionFailing or ConditionTypes.BehindNat or ConditionTypes.FirewallBlocks
        or ConditionTypes.AddressNotLocal or ConditionTypes.ManagerUnreachable or ConditionTypes.AppArmorFailed
        or ConditionTypes.CpuPressure or ConditionTypes.CertificateTimeInvalid or ConditionTypes.DiskQuotaExceeded
        or ConditionTypes.FloatingAddressFailing
        or ConditionTypes.CertificateStale or ConditionTypes.UserPortClosed or ConditionTypes.RecordsUnreadable
        or ConditionTypes.CdiSpecInvalid or ConditionTypes.NotificationFailing or ConditionTypes.DiskFull or ConditionTypes.DiskFailed);

    /// <summary>A driver that fails repeats its options, and a restore that fails its repository.</summary>
    public static bool IsErrorOf(ServiceTask task) => task.Status.Err is { Length: > 0 } && SlotJudge.CauseOf(task.Status).Code switch
    {
        nameof(ProblemTypes.TaskVolumeFailing) => true,
        nameof(ProblemTypes.TaskVolumeUnavailable) => task.Status.State >= TaskState.Assigned,
        nameof(ProblemTypes.TaskRejected) or nameof(ProblemTypes.TaskFailed) or nameof(ProblemTypes.TaskProgramMissing) =>
            HasDriverOptions(task.Spec),
        _ => false,
    };

    public static bool HasDriverOptions(TaskSpec spec) => spec.LogDriver?.Options.Count > 0
        || spec.ContainerSpec?.Mounts.Any(mount => mount.VolumeOptions?.DriverConfig?.Options.Count > 0) == true;

    /// <summary>A port stays, so that a deployer sees which of its own is held.</summary>
    public static NodeCondition Redact(NodeCondition condition) => condition.Type switch
    {
        _ when !IsTextOf(condition) => condition,
        ConditionTypes.MemoryPressure => condition with { Message = MemoryShortage },
        ConditionTypes.PortConflict => condition with { Message = $"{condition.Type}: {Hidden}" },
        _ => condition with { Subject = "", Message = $"{condition.Type}: {Hidden}" },
    };

    /// <summary>A header's value may be the key by which a route knows its CDN.</summary>
    public static IReadOnlyList<RouteCondition> Redact(IReadOnlyList<RouteCondition> conditions) =>
        [.. conditions.Select(one => one.Subject == ConditionSubject.Header ? one with { Values = [Hidden], Pattern = null } : one)];

    /// <summary>For Docker's client, the status's message repeats those of the conditions.</summary>
    public static Node Redact(Node node)
    {
        if (!node.Status.Conditions.Any(IsTextOf))
            return node;
        var conditions = node.Status.Conditions.Select(Redact).ToList();
        var message = node.Status.State == NodeState.Down ? node.Status.Message : string.Join("; ", conditions.Select(c => c.Message));
        return node with { Status = node.Status with { Conditions = conditions, Message = message } };
    }

    /// <summary>The texts are rendered afterwards, so they hold nothing that the arguments lack. The key stays unique.</summary>
    public static ClusterProblem Redact(ClusterProblem problem)
    {
        if (!problem.IsConfidential)
            return problem;
        var hidesPart = problem.Argument("part") is not null && problem.Code != ConditionTypes.PortConflict;
        var digest = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(problem.Key)), 0, 6);
        var arguments = HideValues(problem.Arguments, name => name is "error" or "users" || (name == "part" && hidesPart));
        if (problem.Code == ConditionTypes.MemoryPressure)
            arguments["error"] = MemoryShortage;
        return problem with
        {
            Key = hidesPart ? $"{problem.Kind}/{problem.SubjectId}/{problem.Code}/{digest}" : problem.Key, Arguments = arguments,
        };
    }

    public static ChangedSetting Redact(ChangedSetting setting) =>
        IsShown(setting) ? setting : setting with { Before = null, After = null };

    private static JobRun HideReason(JobRun run) => run.State == RunState.Failed ? run with { Reason = Hidden } : run;

    private static string HideVariable(string variable) => variable.Split('=', 2) is [var name, _] ? $"{name}={Hidden}" : variable;

    private static bool IsLabel(string name) =>
        SecretNames.MayBeSecret(name) || Labels.Any(part => name.Contains(part, StringComparison.OrdinalIgnoreCase));

    public static bool IsShown(ChangedSetting setting) => setting.Key is { } key
        && (ShownSettings.Any(start => key.StartsWith(start, StringComparison.Ordinal))
            || (key.StartsWith("volumes", StringComparison.Ordinal)
                && ShownVolumeSettings.Any(end => key.EndsWith(end, StringComparison.Ordinal))));

    /// <summary>A rule of Traefik that matches a header has that header's value.</summary>
    private static Dictionary<string, string> HideLabels(object map, Func<string, bool> isHidden) => HideValues(map, name => isHidden(name)
        || (name.EndsWith(".rule", StringComparison.OrdinalIgnoreCase)
            && ((IReadOnlyDictionary<string, string>)map)[name].Contains("Header", StringComparison.OrdinalIgnoreCase)));

    private static Dictionary<string, string> HideValues(object map, Func<string, bool> isHidden) =>
        ((IReadOnlyDictionary<string, string>)map).ToDictionary(
            entry => entry.Key, entry => isHidden(entry.Key) ? Hidden : entry.Value, StringComparer.Ordinal);
}
