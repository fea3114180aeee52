using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>
/// Finds the id ranges for <c>--userns-remap</c>. Its value is <c>default</c>, <c>USER[:GROUP]</c> or <c>UID[:GID]</c>, and the ranges are
/// in subuid(5) and subgid(5). As in Docker, the container's ids begin at 0 and use these ranges one after the other.
/// </summary>
internal static class RemapPlan
{
    /// <summary>
    /// The user whose ranges <c>default</c> means. Docker uses the same name, so a host that was set up for Docker needs no change.
    /// </summary>
    internal const string DefaultUser = "dockremap";

    private const uint MinIds = 65536;

    /// <param name="subuid">Text of /etc/subuid.</param>
    /// <param name="subgid">Text of /etc/subgid.</param>
    /// <param name="passwd">Text of /etc/passwd.</param>
    /// <param name="group">Text of /etc/group.</param>
    /// <returns>The mapping, or why there is none.</returns>
    internal static (UserRemap? Remap, string? Problem) Build(string flag, string subuid, string subgid, string passwd, string group)
    {
        var parts = (flag == "default" ? DefaultUser : flag).Split(':');
        if (parts.Length > 2 || parts.Any(p => p.Length == 0 || p.Any(char.IsWhiteSpace)))
            return (null, $"'{flag}' is not default, USER[:GROUP] or UID[:GID]");
        var (user, groupName) = (parts[0], parts[^1]);
        var users = Names(passwd, user);
        if (users is null && flag != "default")
            return (null, $"user '{user}' is not in /etc/passwd");
        var groups = Names(group, groupName);
        if (groups is null && flag != "default" && parts.Length == 2)
            return (null, $"group '{groupName}' is not in /etc/group");
        var uids = Ranges(subuid, users ?? [user]);
        // If no group is given, the ranges in subgid are listed under the user's name, as useradd(8) writes them.
        var gids = Ranges(subgid, groups ?? [groupName]) is { IsEmpty: false } own ? own : Ranges(subgid, users ?? [user]);
        foreach (var (file, name, ranges) in new[] { ("/etc/subuid", user, uids), ("/etc/subgid", groupName, gids) })
        {
            if (ranges.IsEmpty)
                return (null, $"{file} has no ids for '{name}': add a line such as {name}:100000:65536");
            if (ranges.Any(r => r.HostId == 0))
                return (null, $"{file} gives '{name}' the host's id 0 (root), which containers must not get: use another range");
            if (ranges.Aggregate(0UL, (sum, r) => sum + r.Size) < MinIds)
                return (null, $"{file} gives '{name}' fewer than {MinIds} ids, which images need");
        }

        return (new UserRemap { Uids = uids, Gids = gids }, null);
    }

    /// <summary>The name and the number of an account, found by either of them. A number is valid without an account.</summary>
    private static string[]? Names(string accounts, string asked)
    {
        var entry = accounts.Split('\n').Select(l => l.Split(':')).FirstOrDefault(e => e.Length >= 3 && (e[0] == asked || e[2] == asked));
        return entry is not null ? [entry[0], entry[2]] : asked.All(char.IsAsciiDigit) ? [asked] : null;
    }

    private static ImmutableArray<OciIdMapping> Ranges(string text, string[] names)
    {
        var ranges = ImmutableArray.CreateBuilder<OciIdMapping>();
        uint next = 0;
        foreach (var line in text.Split('\n').Select(l => l.Trim().Split(':')).Where(l => l.Length == 3 && names.Contains(l[0]))
            .DistinctBy(l => (l[1], l[2])))
        {
            if (!uint.TryParse(line[1], NumberStyles.None, CultureInfo.InvariantCulture, out var first)
                || !uint.TryParse(line[2], NumberStyles.None, CultureInfo.InvariantCulture, out var count) || count == 0
                    || uint.MaxValue - first < count || uint.MaxValue - next < count)
                continue;
            ranges.Add(new OciIdMapping { ContainerId = next, HostId = first, Size = count });
            next += count;
        }

        return ranges.ToImmutable();
    }
}
