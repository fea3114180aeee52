using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>The checked-in lists of the released versions: <c>Released/VERSION/NAME.txt</c>.</summary>
internal static class ReleasedLists
{
    private static readonly string Root = Checkout.At("tests/unit/Compatibility/Released");

    /// <summary>The versions that have a list of this name, oldest first.</summary>
    internal static List<Version> Versions(string name)
    {
        var versions = Directory.GetDirectories(Root).Select(directory => Version.Parse(Path.GetFileName(directory)))
            .Where(version => File.Exists(GetPath(name, version))).Order().ToList();
        Assert.NotEmpty(versions);
        return versions;
    }

    internal static IEnumerable<string> Read(string name, Version version) => File.ReadLines(GetPath(name, version));

    /// <summary>Writes this version's list if <c>ORCH_RELEASED</c> is <c>write</c>.</summary>
    internal static void WriteIfAsked(string name, IEnumerable<string> lines)
    {
        if (Environment.GetEnvironmentVariable("ORCH_RELEASED") != "write")
            return;
        Directory.CreateDirectory(Path.Combine(Root, Release.Version));
        File.WriteAllLines(GetPath(name, Version.Parse(Release.Version)), lines);
    }

    private static string GetPath(string name, Version version) => Path.Combine(Root, version.ToString(), $"{name}.txt");
}
