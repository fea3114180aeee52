using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>
/// The stored members of this tree, compared with the lists of the releases. Readers ignore members that they do not know, so without
/// these tests a lost or a new member would change the state without a sign.
/// </summary>
public sealed class StoredPropertyTests
{
    private const string Replicated = "stored-replicated";
    private const string Local = "stored-local";

    [Theory]
    [InlineData(Replicated)]
    [InlineData(Local)]
    public void A_released_member_keeps_its_name_and_its_type(string list)
    {
        var current = GetCurrent(list).ToDictionary(m => m.Path);
        AssertNone(
            from release in ReleasedLists.Versions(list)
            from member in Read(list, release).Values
            let now = current.GetValueOrDefault(member.Path)
            where now?.Type != member.Type
            select $"{member.Path}: release {release} stores it as {member.Type}, and now it is {now?.Type ?? "gone"}");
    }

    [Theory]
    [InlineData(Replicated)]
    [InlineData(Local)]
    public void A_released_object_requires_no_new_member(string list) => AssertNone(
        from release in ReleasedLists.Versions(list)
        let released = Read(list, release)
        from member in GetCurrent(list)
        where member.IsRequired && released.ContainsKey(member.Path[..member.Path.LastIndexOf('.')])
            && released.GetValueOrDefault(member.Path) is not { IsRequired: true }
        select $"{member.Path} is required, but release {release} may not have written it: give it a default");

    [Fact]
    public void A_new_replicated_member_has_a_capability()
    {
        var release = ReleasedLists.Versions(Replicated)[^1];
        var released = Read(Replicated, release);
        var named = ClusterCapabilities.All.Where(c => c.Release > release).SelectMany(c => c.StoredProperties).ToList();
        AssertNone(
            from member in StoredTypes.Replicated
            where !released.ContainsKey(member.Path) && !named.Exists(name => Covers(name, member.Path))
            select $"{member.Path} is new since release {release}, whose managers would drop it: "
                + "name it in the StoredProperties of a capability in ClusterCapabilities");
    }

    /// <summary>A name that covers a released member would also cover every member that is added below it.</summary>
    [Fact]
    public void A_capability_names_only_new_members()
    {
        var release = ReleasedLists.Versions(Replicated)[^1];
        var released = Read(Replicated, release);
        AssertNone(
            from capability in ClusterCapabilities.All
            where capability.Release > release
            from name in capability.StoredProperties
            let covered = StoredTypes.Replicated.FindAll(member => Covers(name, member.Path))
            where covered.Count == 0 || covered.Exists(member => released.ContainsKey(member.Path))
            select $"{capability.Name}: {name} names no stored member, or one that release {release} has");
    }

    [Theory]
    [InlineData(Replicated)]
    [InlineData(Local)]
    public void The_list_of_a_released_version_is_complete(string list)
    {
        var lines = GetCurrent(list).ConvertAll(member => member.ToString());
        ReleasedLists.WriteIfAsked(list, lines);
        AssertNone(
            from release in ReleasedLists.Versions(list)
            where release == Version.Parse(Release.Version)
            from line in lines.Except(ReleasedLists.Read(list, release))
            select $"{line}: {release} is released, so raise the version");
    }

    /// <summary>Whether the path ends with the name, or lies below such a path.</summary>
    private static bool Covers(string name, string path)
    {
        if (!path.Contains(name, StringComparison.Ordinal))
            return false;
        var steps = name.StartsWith('(') ? name : $".{name}";
        return ".[{(=".Any(next => $".{path}.".Contains($"{steps}{next}", StringComparison.Ordinal));
    }

    private static List<StoredProperty> GetCurrent(string list) => list == Replicated ? StoredTypes.Replicated : StoredTypes.Local;

    private static Dictionary<string, StoredProperty> Read(string list, Version release) =>
        ReleasedLists.Read(list, release).Select(StoredProperty.Parse).ToDictionary(member => member.Path);

    private static void AssertNone(IEnumerable<string> problems)
    {
        var text = string.Join('\n', problems);
        Assert.True(text.Length == 0, text);
    }
}
