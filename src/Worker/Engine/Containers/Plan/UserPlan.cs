using System.Collections.Immutable;
using System.Globalization;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>The user and the groups of a container's process.</summary>
internal sealed record UserPlan(OciUser Ids, string Home)
{
    /// <summary>
    /// Resolves <c>user[:group]</c>, each a name or a number, by the texts of passwd(5) and group(5), as runc's libcontainer/user does.
    /// </summary>
    /// <exception cref="InvalidContainerException">The image has no user or group with the name.</exception>
    internal static UserPlan Resolve(string user, IReadOnlyList<string> moreGroups, string passwd, string group)
    {
        var parts = user.Split(':', 2);
        var (userPart, groupPart) = (parts[0], parts.Length == 2 ? parts[1] : "");
        var entry = userPart.Length == 0
            ? Entries(passwd, 7).FirstOrDefault(e => e[2] == "0")
            : Entries(passwd, 7).FirstOrDefault(e => e[0] == userPart) ?? Entries(passwd, 7).FirstOrDefault(e => e[2] == userPart);
        uint uid = 0;
        if (entry is not null)
            uid = Number(entry[2]) ?? throw new InvalidContainerException(
                "User", $"the image's /etc/passwd gives user {entry[0]} the id '{entry[2]}'");
        else if (userPart.Length > 0)
            uid = Number(userPart) ?? throw new InvalidContainerException(
                "User", OutOfRange(userPart) ?? $"unable to find user {userPart}: no matching entries in passwd file");

        var gid = groupPart.Length > 0 ? Group(groupPart, group) : entry is null ? 0 : Number(entry[3]) ?? 0;
        // If a group is given, the user's other groups are ignored.
        var memberOf = groupPart.Length > 0 || entry is null
            ? []
            : Entries(group, 4).Where(e => e[3].Split(',').Contains(entry[0])).Select(e => Number(e[2])).OfType<uint>();
        // The primary group is also a supplementary one. Otherwise a setgid program could leave it and reach files that deny access to this
        // group (CVE-2022-36109).
        var additional = memberOf.Concat(moreGroups.Select(g => Group(g, group))).Prepend(gid).Distinct().ToImmutableArray();
        return new UserPlan(
            new OciUser { Uid = uid, Gid = gid, AdditionalGids = additional }, entry is { } e && e[5].Length > 0 ? e[5] : "/");
    }

    private static uint Group(string text, string group)
    {
        var entry = Entries(group, 4).FirstOrDefault(e => e[0] == text);
        return (entry is null ? Number(text) : Number(entry[2]))
            ?? throw new InvalidContainerException(
                "User", OutOfRange(text) ?? $"unable to find group {text}: no matching entries in group file");
    }

    /// <summary>Lines with too few fields are accepted, as in runc; the missing fields are empty.</summary>
    private static IEnumerable<string[]> Entries(string text, int fields) =>
        from line in text.Split('\n')
        let trimmed = line.Trim()
        where trimmed.Length > 0 && trimmed[0] != '#'
        let parts = trimmed.Split(':')
        select parts.Length >= fields ? parts : [.. parts, .. Enumerable.Repeat("", fields - parts.Length)];

    /// <summary>The error for a text that is a number, but no id.</summary>
    private static string? OutOfRange(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _)
            ? $"invalid id {text}: uids and gids must be in range 0-{int.MaxValue}"
            : null;

    private static uint? Number(string text) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= int.MaxValue ? number : null;
}
