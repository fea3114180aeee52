using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Releases;

namespace Orchestrator.Tests.Unit.Cli.Commands.Releases;

public sealed class ReleaseIndexTests
{
    private static readonly string Sum = new('a', 64);

    [Theory]
    [InlineData("orch_0.12.0_amd64.deb", "Deb x86_64")]
    [InlineData("orch_0.12.0~20260101.120000.0badf00d_arm64.deb", "Deb aarch64")]
    [InlineData("orch-0.12.0-1.x86_64.rpm", "Rpm x86_64")]
    [InlineData("orch-0.12.0~rc1-2.aarch64.rpm", "Rpm aarch64")]
    [InlineData("orch-0.12.0-linux-arm64.tar.gz", "Tarball aarch64")]
    public void A_package_is_known_by_its_name(string name, string expected)
    {
        var file = Assert.Single(Find(name, "orch-client-linux-amd64", "orch-journal_0.12.0_amd64.deb", name + ".asc"));
        Assert.Equal($"{expected} 0.12.0", $"{file.Format} {file.Machine} {file.Version}");
    }

    [Fact]
    public void Lists_of_other_tools_and_systems_are_read() => Assert.Equal(
        [$"a={Sum}", $"b={Sum}"],
        ReleaseIndex.Parse($"{Sum.ToUpperInvariant()} *a\r\n\r\n{Sum}  ./b", "").Select(s => $"{s.Key}={s.Value}"));

    [Theory]
    [InlineData("\n<!DOCTYPE html>", "list is a web page")]
    [InlineData("Not Found", "list, line 1: expected a SHA-256 checksum")]
    [InlineData("SUM  a\nSUM  ../orch_1.0.0_amd64.deb", "list, line 2: '../orch_1.0.0_amd64.deb' is a path")]
    [InlineData("SUM  C:orch", "is a path")]
    [InlineData("SUM  packages\\orch", "is a path")]
    [InlineData("SUM  a\n0000000000000000000000000000000000000000000000000000000000000000  a", "a has two different checksums")]
    public void A_bad_list_is_refused(string text, string problem) => Assert.Contains(
        problem, Assert.Throws<CommandException>(() => ReleaseIndex.Parse(text.Replace("SUM", Sum), "list")).Message);

    [Theory]
    [InlineData("lists no orch server package", "orch-client-linux-amd64")]
    [InlineData("several versions", "orch_0.11.0_amd64.deb", "orch-0.12.0-1.aarch64.rpm")]
    [InlineData("several versions", "orch_0.12.0~1_amd64.deb", "orch_0.12.0~2_amd64.deb")]
    public void A_release_has_packages_of_one_version(string problem, params string[] names) =>
        Assert.Contains(problem, Assert.Throws<CommandException>(() => Find(names)).Message);

    private static ReleaseFile[] Find(params string[] names) =>
        [.. ReleaseIndex.FindPackages(names.ToDictionary(n => n, _ => Sum), [], "")];
}
