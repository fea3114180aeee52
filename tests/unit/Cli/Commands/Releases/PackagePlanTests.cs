using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Cli.Commands.Releases;

namespace Orchestrator.Tests.Unit.Cli.Commands.Releases;

public sealed class PackagePlanTests
{
    private const string Installed = "version=0.12.0 ";

    private static readonly ReleaseFile Deb = Package("deb", PackageFormat.Deb);
    private static readonly ReleaseFile Tarball = Package("tarball", PackageFormat.Tarball);
    private static readonly ReleaseFile Program = new("program", null, "x86_64", "new", "new");

    private static readonly ReleaseFile[] All =
        [Deb with { Name = "arm", Machine = "aarch64" }, Deb, Package("rpm", PackageFormat.Rpm), Tarball];

    [Theory]
    [InlineData("installer=deb", "deb")]
    [InlineData("installer=rpm", "rpm")]
    [InlineData("", "tarball")]
    [InlineData(Installed + "installer=deb", "tarball")]
    [InlineData(Installed + "installer=deb package=rpm", "rpm")]
    public void A_host_keeps_its_form_or_gets_that_of_its_package_manager(string found, string file) =>
        Assert.Equal(file, Decide(All, found).File?.Name);

    [Fact]
    public void A_host_gets_the_file_for_its_cpu() => Assert.Equal("arm", Decide(All, "installer=deb", "aarch64").File?.Name);

    [Fact]
    public void A_new_host_takes_a_tarball_or_a_program_if_its_package_is_missing()
    {
        Assert.Equal(Tarball, Decide([Deb, Tarball], "installer=rpm").File);
        Assert.Equal(Program, Decide([Program], "installer=deb").File);
    }

    [Fact]
    public void A_refusal_says_what_is_missing()
    {
        Assert.Equal("its CPU is riscv64, but the release has packages only for aarch64 and x86_64", Decide(All, "", "riscv64").Problem);
        Assert.Equal("the release has no RPM for x86_64", Decide([Deb], "installer=rpm").Problem);
        Assert.Equal("orch is installed there from its tarball, but the release has none for x86_64", Decide([Deb], Installed).Problem);
        Assert.Contains("a plain binary cannot replace", Decide([Program], Installed + "package=deb").Problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("active=yes digest=new", true)]
    [InlineData("active=yes digest=another-build", false)]
    [InlineData("active=yes digest=new unfinished=yes", false)]
    [InlineData("", false)]
    public void The_digest_of_the_running_program_decides_whether_there_is_work(string found, bool isRunning) =>
        Assert.Equal(isRunning, Decide(All, $"{Installed}package=deb {found}").IsRunning);

    [Theory]
    [InlineData(Installed + "active=yes build=0.12.0~2.b", true)]
    [InlineData(Installed + "active=yes build=0.12.0~2.b replaced=yes", false)]
    [InlineData(Installed + "active=yes build=0.12.0~1.a", false)]
    [InlineData(Installed + "active=yes", false)]
    public void Without_a_digest_the_whole_version_decides(string found, bool isRunning) =>
        Assert.Equal(isRunning, Decide([Tarball with { ProgramDigest = null, Build = "0.12.0~2.b" }], found).IsRunning);

    [Theory]
    [InlineData("orch_0.13.0~20270101.1.ab_amd64.deb", "0.13.0~20270101.1.ab")]
    [InlineData("orch-0.13.0~20270101.1.ab-1.x86_64.rpm", "0.13.0~20270101.1.ab-1")]
    [InlineData("orch-0.13.0-linux-arm64.tar.gz", "0.13.0")]
    public void A_files_name_has_the_version_that_its_package_manager_reports(string name, string build) =>
        Assert.Equal(build, ReleaseIndex.FindPackages(new(StringComparer.Ordinal) { [name] = "sum" }, [], "").Single().Build);

    [Fact]
    public void A_package_that_runs_the_named_program_is_no_problem() =>
        Assert.Equal(new(Program, null, IsRunning: true), Decide([Program], Installed + "package=deb active=yes digest=new"));

    private static ReleaseFile Package(string name, PackageFormat format) =>
        new(name, format, "x86_64", "sum", "new") { Version = "0.12.0" };

    private static PackagePlan Decide(ReleaseFile[] files, string found, string machine = "x86_64") => PackagePlan.Create(
        files, RemoteHostFacts.Parse($"kernel=6.1 machine={machine} free=1 {found}".Replace(' ', '\n')));
}
