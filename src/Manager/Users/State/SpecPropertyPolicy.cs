using System.Collections;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Users.State;

/// <summary>The allow-list of the members of a service's spec. A deployer cannot set a member that is not listed.</summary>
/// <remarks>
/// <c>Name</c>: any value stays inside the container, or is about the service alone. <c>Name?</c>: <see cref="ServicePolicy"/> judges the
/// value. <c>Name=GRANT</c>: any value needs the grant. <c>Name!</c>: only admins. A member that holds objects is decided by their line.
/// </remarks>
internal static class SpecPropertyPolicy
{
    private const string Security = UserGrants.SecurityOptions;

    private static readonly Dictionary<Type, string> Lines = new()
    {
        [typeof(ServiceSpec)] = "Name? Labels? TaskTemplate Mode UpdateConfig RollbackConfig Networks! EndpointSpec Orch",
        [typeof(ServiceMode)] = "Replicated Global ReplicatedJob GlobalJob",
        [typeof(ReplicatedMode)] = "Replicas",
        [typeof(GlobalMode)] = "",
        [typeof(ReplicatedJobMode)] = "MaxConcurrent TotalCompletions",
        [typeof(UpdateConfig)] = "Parallelism Delay FailureAction Monitor MaxFailureRatio Order",
        [typeof(EndpointSpec)] = "Mode Ports",
        [typeof(PortConfig)] = "Name Protocol TargetPort PublishedPort? PublishMode HostIp? Allow",
        [typeof(NetworkAttachmentConfig)] = "Target? Aliases? DriverOpts?",
        [typeof(ServiceExtension)] =
            "DependsOn Canary Schedule Autoscale StableAddresses Routes RunsBeforeDeploy RunsAtEveryDeploy Timeout Allow Priority?",
        [typeof(ServiceDependency)] = "Service? Condition Restart Optional",
        [typeof(CanaryConfig)] = Properties(CanaryOptions.Table.Keys),
        [typeof(JobSchedule)] = Properties(ScheduleOptions.Table.Keys),
        [typeof(AutoscaleConfig)] = Properties(AutoscaleOptions.Table.Keys) + " MemoryBytes",
        [typeof(AutoscaleMetric)] = "Service? Command Target",
        [typeof(AutoscaleWindow)] = "From To Min Zone",
        [typeof(HttpRoute)] =
            "Host? Path Match Port Protocol Schemes Certificate? Key? Redirect StripPrefixes RequestHeaders ResponseHeaders BasicAuth "
            + "Allow MaxBody RateLimit StickyCookie Conditions Challenge Timeout Compress RawPath Rewrites RedirectRules ForwardAuth Cors "
            + "Satisfy ErrorPage? ErrorService! CompressTypes! HasTemporaryRedirect HasTemporaryHttpsRedirect Published?",
        [typeof(RouteCondition)] = "Subject Name Values Pattern IsNegated",
        [typeof(RewriteRule)] = "Pattern To IsPermanent",
        [typeof(ForwardAuthConfig)] = "Service? Port Path Protocol Headers Cookies Login PreserveHost Host!",
        [typeof(CorsConfig)] = "Origins OriginPatterns Methods Headers Expose Credentials MaxAge",
        [typeof(BasicAuthConfig)] = "Secret? Users Realm",
        [typeof(RateLimitConfig)] = "Requests Period Burst",
        [typeof(TaskSpec)] = "ContainerSpec ImageDigest Resources RestartPolicy Placement Networks LogDriver ForceUpdate Runtime?",
        [typeof(ContainerSpec)] =
            "Image? Labels? Command Args Hostname? Env Dir User Groups Privileges TTY OpenStdin ReadOnly Mounts StopSignal "
            + "StopGracePeriod Healthcheck Hosts DNSConfig Secrets Configs OomScoreAdj? Isolation Init Sysctls? CapabilityAdd? "
            + "CapabilityDrop Ulimits Hooks Orch",
        [typeof(Privileges)] = "CredentialSpec SELinuxContext Seccomp AppArmor NoNewPrivileges UserNamespace?",
        [typeof(CredentialSpec)] = "Config! File! Registry!",
        [typeof(SeLinuxContext)] = $"Disable={Security} User={Security} Role={Security} Type={Security} Level={Security}",
        [typeof(SeccompOptions)] = $"Mode? Profile={Security}",
        [typeof(AppArmorOptions)] = "Mode?",
        [typeof(Mount)] = "Type? Source? Target ReadOnly Consistency BindOptions VolumeOptions TmpfsOptions",
        [typeof(BindOptions)] = "Propagation? NonRecursive CreateMountpoint ReadOnlyNonRecursive? ReadOnlyForceRecursive",
        [typeof(VolumeOptions)] = "NoCopy Labels? DriverConfig Subpath",
        [typeof(TmpfsOptions)] = "SizeBytes Mode Options",
        [typeof(LogDriver)] = "Name? Options?",
        [typeof(HealthConfig)] = "Test Interval Timeout Retries StartPeriod StartInterval",
        [typeof(DnsConfig)] = "Nameservers Search Options",
        [typeof(SecretReference)] = "File SecretID? SecretName",
        [typeof(ConfigReference)] = "File ConfigID? ConfigName",
        [typeof(ReferenceFile)] = "Name UID GID Mode",
        [typeof(Ulimit)] = "Name? Hard Soft",
        [typeof(LifecycleHooks)] = "PostStart PreStop",
        [typeof(LifecycleHook)] = $"Command User Privileged={UserGrants.Privileged} Dir Env",
        [typeof(ContainerExtension)] =
            $"Privileged={UserGrants.Privileged} Devices DeviceCgroupRules={UserGrants.Privileged} ShmSize IpcMode? PidMode? UTSMode? "
            + $"DeviceRequests NetworkOf? PidOf={UserGrants.HostNamespaces} IpcOf={UserGrants.HostNamespaces} "
            + $"CpuRealtimePeriod CpuRealtimeRuntime={UserGrants.HostResources} BlockIo={UserGrants.HostResources} "
            + $"CgroupnsMode? CpusetCpus CpuShares MemorySwap MemorySwappiness OomKillDisable={UserGrants.HostResources} Readiness "
            + "Placement",
        [typeof(ServiceAffinity)] = "With Apart",
        [typeof(Shared.Model.Engine.DeviceMapping)] = "PathOnHost? PathInContainer CgroupPermissions",
        [typeof(BlockIoLimits)] = "Weight DeviceWeights ReadBps WriteBps ReadIops WriteIops",
        [typeof(Shared.Model.Engine.WeightDevice)] = "Path Weight",
        [typeof(Shared.Model.Engine.ThrottleDevice)] = "Path Rate",
        [typeof(ResourceRequirements)] = "Limits Reservations",
        [typeof(ResourceAmounts)] = "NanoCPUs MemoryBytes Pids GenericResources",
        [typeof(GenericResource)] = "NamedResourceSpec DiscreteResourceSpec",
        [typeof(NamedGenericResource)] = "Kind? Value",
        [typeof(DiscreteGenericResource)] = "Kind? Value",
        [typeof(Shared.Model.Engine.DeviceRequest)] = "Driver? Count DeviceIDs? Capabilities? Options!",
        [typeof(RestartPolicy)] = "Condition Delay MaxAttempts Window",
        [typeof(Placement)] = "Constraints Preferences MaxReplicas Platforms",
        [typeof(PlacementPreference)] = "Spread",
        [typeof(SpreadOver)] = "SpreadDescriptor",
        [typeof(Platform)] = "Architecture OS",
    };

    private static readonly Dictionary<(Type Owner, string Member), string> Decisions = (
        from line in Lines
        from word in line.Value.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        let name = word.Split('?', '!', '=')[0]
        select KeyValuePair.Create((line.Key, name), word[name.Length..])).ToDictionary();

    /// <summary>The text after the member's name in its line; null if it has no decision.</summary>
    internal static string? Find(Type owner, string member) => Decisions.GetValueOrDefault((owner, member));

    /// <param name="path">The path of the value in the spec.</param>
    internal static IEnumerable<Problem> Check(UserSpec user, object value, string path = "")
    {
        foreach (var property in ((ObjectContract)ModelJson.Contract(value.GetType())).Members)
        {
            if (property.GetValue(value) is not { } member || IsUnset(member))
                continue;
            var (where, decision) = ($"{path}.{property.Name}".TrimStart('.'), Find(value.GetType(), property.Name));
            var refusal = decision switch
            {
                null or "!" => "only an admin can set this",
                ['=', .. var grant] => UserGrants.Refuse(user, "this setting", grant),
                _ => null,
            };
            if (refusal is not null)
            {
                yield return new(where, refusal);
                continue;
            }

            var items = member is IEnumerable list and not (string or byte[]) ? list.OfType<object>() : [member];
            foreach (var problem in items.Where(item => Lines.ContainsKey(item.GetType())).SelectMany(item => Check(user, item, where)))
                yield return problem;
        }
    }

    /// <summary>For settings about the service alone. The keys of routes can name other objects, so each needs a decision.</summary>
    private static string Properties(IReadOnlyList<SettingKey> keys) =>
        string.Join(' ', keys.Where(key => key.Parent == keys[0].Name).Select(key => key.Property));

    private static bool IsUnset(object value) => value is false or "" or 0 or 0L or 0U or 0UL
        || (value is IEnumerable items and not string && !items.Cast<object?>().Any());
}
