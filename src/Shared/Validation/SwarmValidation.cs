using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Shared.Validation;

/// <summary>Checks the settings of a new cluster. Returns every problem at once.</summary>
public static class SwarmValidation
{
    public static IReadOnlyList<Problem> Check(Swarm swarm)
    {
        var found = new ProblemCollector();
        found.When(swarm.SubnetSize is < 8 or > 29, "SubnetSize", $"subnet size {swarm.SubnetSize} is outside of 8 to 29");
        var pools = new List<IpSubnet>();
        foreach (var text in swarm.DefaultAddrPool)
        {
            if (IpSubnet.Parse(text) is not { IsV6: false } pool)
            {
                found.Add("DefaultAddrPool", $"address pool '{text}' is not an IPv4 network such as 10.0.0.0/8");
                continue;
            }

            found.When(pool.PrefixLength > swarm.SubnetSize, "DefaultAddrPool",
                $"address pool {pool} is smaller than one subnet of /{swarm.SubnetSize}");
            foreach (var other in pools.Where(p => p.Overlaps(pool)))
                found.Add("DefaultAddrPool", $"address pools {other} and {pool} overlap");
            pools.Add(pool);
        }

        found.When(swarm.DataPathPort is < 1024 or > 49151, "DataPathPort",
            $"data path port {swarm.DataPathPort} is outside of 1024 to 49151");
        found.When(swarm.Spec.Backup is not null, "Spec.Backup", "backups need a secret, so set them with an update of the swarm");
        found.When(swarm.Spec.Floating is not null, "Spec.Floating", "set a floating address with an update of the swarm");
        found.When(swarm.Spec.Oidc is not null, "Spec.Oidc", "set up single sign-on with an update of the swarm");
        Spec(swarm.Spec, "Spec.", found);
        if (swarm.Spec.WireGuard is { Enabled: true } encryption)
            found.Add(CheckPorts(encryption, swarm.DataPathPort, "Spec.WireGuard.Port"));
        found.When(
            swarm.Spec.CaConfig.SigningCaCert is { Length: > 0 } || swarm.Spec.CaConfig.SigningCaKey is { Length: > 0 },
            "Spec.CAConfig.SigningCACert",
            "a new cluster creates its own CA; to use yours, change it afterwards with \"orch swarm ca --rotate --ca-cert FILE --ca-key FILE\"");
        return found.Problems;
    }

    /// <summary>Checks the settings that an update may change.</summary>
    public static IReadOnlyList<Problem> CheckSpec(SwarmSpec spec)
    {
        var found = new ProblemCollector();
        Spec(spec, "", found);
        found.Add(spec.Floating?.Check("Floating") ?? []);
        found.Add(spec.Oidc is { } oidc ? OidcValidation.Check(oidc) : []);
        if (spec.Backup is { } backup)
        {
            found.Add(BackupPolicyValidation.Check(backup).Select(problem => problem with { Where = $"Backup.{problem.Where}" }));
            found.When(backup.Before.Count > 0, "Backup.before", "the swarm has no task in which a command could run");
            found.When(backup.Dump is not null, "Backup.dump", "the swarm has no task in which a command could run");
            found.When(backup.Verify is not null, "Backup.verify", "only the backups of volumes have test restores");
        }

        return found.Problems;
    }

    /// <summary>WireGuard and the tunnels each have two adjacent UDP ports.</summary>
    public static IReadOnlyList<Problem> CheckPorts(WireGuardConfig config, uint dataPathPort, string where) =>
        Math.Abs(config.Port - dataPathPort) <= 1
            ? [new(where, $"the tunnels use UDP port {dataPathPort} and the next, and WireGuard would use {config.Port} and the next")]
            : [];

    private static void Spec(SwarmSpec spec, string path, ProblemCollector found)
    {
        ProxyValidation.Check(found, spec, path);
        found.When(spec.WireGuard?.Port is < 1 or >= ushort.MaxValue, path + "WireGuard.Port",
            "the port must be from 1 to 65534, because the next one is used too");
        found.When(spec.WireGuard?.KeyExpiry < TimeSpan.FromMinutes(1), path + "WireGuard.KeyExpiry", "keys must be valid for at least 1m");
        NotificationValidation.Check(found, spec.Notifications, path + "Notifications");
        found.When(spec.Dispatcher.HeartbeatPeriod < TimeSpan.FromMilliseconds(100), path + "Dispatcher.HeartbeatPeriod",
            "the heartbeat period must be at least 100ms");
        found.When(spec.Dispatcher.NodeLostAfter < TimeSpan.FromSeconds(1), path + "Dispatcher.NodeLostAfter",
            "the time until a silent node's tasks are replaced must be at least 1s");
        found.When(spec.CaConfig.NodeCertExpiry < TimeSpan.FromHours(1), path + "CAConfig.NodeCertExpiry",
            "node certificates must be valid for at least 1h");
        found.When(
            spec.CaConfig.ExternalCas.Count > 0, path + "CAConfig.ExternalCAs",
            "an external CA is not supported: managers issue their nodes' certificates themselves; to use a root of your own, give it and its key with \"orch swarm ca --rotate --ca-cert FILE --ca-key FILE\"");
        found.When(
            spec.Raft.KeepOldSnapshots > 0, path + "Raft.KeepOldSnapshots",
            "managers keep only the newest snapshot, because each follows from the last one: to keep an older state, copy the journal with \"orch swarm journal copy\"");
    }
}
