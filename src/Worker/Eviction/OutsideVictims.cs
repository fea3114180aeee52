using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Worker.Engine.Containers.Memory;

namespace Orchestrator.Worker.Eviction;

/// <summary>Finds the programs outside the cluster that the kernel has killed for the node's memory. Only its log names them.</summary>
/// <param name="instanceGroup">See <see cref="OutsidePrograms.List"/>.</param>
internal sealed class OutsideVictims(CgroupLayout layout, string instanceGroup)
{
    /// <summary>The kills that were found in each cgroup, by its path on this host.</summary>
    private readonly Dictionary<string, long> kills = new(StringComparer.Ordinal);

    /// <summary>A kill has two records (mm/oom_kill.c). This is the name in the first one, until the second one comes.</summary>
    private string? announced;

    /// <param name="records">See <see cref="KernelLog.ReadNew"/>.</param>
    internal List<MemoryUser> Find(IEnumerable<string> records)
    {
        var victims = new List<MemoryUser>();
        foreach (var record in records)
        {
            if (record.Contains(";oom-kill:", StringComparison.Ordinal))
            {
                announced = IsOutsideVictim(record) ? Between(record, ",task=", ",pid=") : null;
            }
            else if (announced is not null && record.Contains(": Killed process ", StringComparison.Ordinal))
            {
                _ = long.TryParse(Between(record, " anon-rss:", "kB"), CultureInfo.InvariantCulture, out var kibibytes);
                victims.Add(new(OutsidePrograms.NameOf(announced), kibibytes << 10));
                announced = null;
            }
        }

        return victims;
    }

    private bool IsOutsideVictim(string summary)
    {
        var group = Between(summary, ",task_memcg=", ",task=") ?? "";
        if (!OutsidePrograms.IsOutside(group, instanceGroup))
            return false;
        return Between(summary, ",oom_memcg=", ",task_memcg=") is not { } limited
            || (group.StartsWith(limited, StringComparison.Ordinal) && HasCountedKill(group[limited.Length..]));
    }

    /// <summary>
    /// A host that is itself a cgroup, as in a lab, shares the log with other hosts, and does not know its own path. The limit was this
    /// host's if the group at the same path below its root has counted a kill.
    /// </summary>
    private bool HasCountedKill(string path)
    {
        var file = layout.LegacyMount("memory") is { } legacy
            ? $"{legacy}{path}/memory.oom_control"
            : $"{layout.Unified}{path}/memory.events.local";
        var counted = CgroupStatParser.Value(KernelFile.ReadStart(file, stackalloc byte[256]), "oom_kill"u8) ?? 0;
        var found = kills.GetValueOrDefault(path);
        if (counted <= found)
            return false;
        kills[path] = found + 1;
        return true;
    }

    private static string? Between(string text, string before, string after) =>
        text.Split(before, 2) is [_, var rest] && rest.Split(after, 2) is [var value, _] ? value : null;
}
