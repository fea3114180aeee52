using Orchestrator.Cli.Local;
using Orchestrator.Linux;
using Orchestrator.Server.Local;
using Orchestrator.Tests.Support;

namespace Orchestrator.Tests.Unit.Cli.Local;

public sealed class StatProgramTests : IDisposable
{
    private static readonly DateTime Modified = new(2020, 1, 1, 0, 0, 0, 123, DateTimeKind.Utc);

    private readonly TemporaryDirectory work = new();

    public void Dispose() => work.Dispose();

    [Fact]
    public void Stat_tells_what_Linux_tells_about_each_regular_file_and_nothing_about_other_paths()
    {
        string[] names = ["plain", "a b.c", " -größe '\"$(x)*\\ "];
        var paths = Array.ConvertAll(names, Write);
        File.CreateSymbolicLink(work["link"], paths[0]);
        var listed = StatProgram.List([work["missing"], work["link"], work.Path, .. paths]).ToList();
        Assert.Equal(paths, listed.Select(file => file.Path));
        Assert.All(listed, file =>
        {
            var (native, status) = (new LinuxFiles().Find(file.Path)!, file.Status);
            Assert.Equal(native with { Version = null }, status with { Version = null });
            Assert.Equal(native.Version!.ChangedSeconds, status.Version!.ChangedSeconds);
            Assert.Equal(native.Version.Values[1..], status.Version.Values[3..]); // all but the device, which has several encodings
        });
    }

    [Fact]
    public void More_paths_than_fit_into_one_command_line_are_all_listed() =>
        Assert.Equal(10_000, StatProgram.List(Enumerable.Repeat(Write(new string('x', 250)), 10_000)).Count());

    [Fact]
    public void Owners_come_in_the_order_of_the_paths_and_only_those_that_stat_cannot_tell_cost_a_call_of_their_own()
    {
        var (archived, twoLines) = (Write("archived"), Write("two\nlines"));
        File.SetLastWriteTimeUtc(archived, DateTime.UnixEpoch);
        File.CreateSymbolicLink(work["link"], "/");
        string[] many = [.. Enumerable.Repeat(Write(new string('x', 250)), 1000)];
        string[] paths = [work.Path, archived, twoLines, work["link"], "/", .. many, Write(" -größe '\"$(x)*\\ ")];
        if (Environment.IsPrivilegedProcess)
        {
            using var top = FileOps.OpenDirectory(work.Path);
            FileOps.ChangeOwner(top, "archived", 1000, 4_000_000_000);
            FileOps.ChangeOwner(top, "link", 7, 8);
        }

        List<string> asked = [];
        var owners = StatProgram.ListOwners(paths, path =>
        {
            asked.Add(path);
            return PortableFiles.Instance.FindOwner(path);
        });

        Assert.Equal(paths.Select(new LinuxFiles().FindOwner), owners.ToList());
        Assert.Equal([twoLines], asked);
    }

    [Theory]
    [InlineData("81a4 501 16777231 18446744073709551615 5 100.000000001 200.000000000 /a\n", 200L)]
    [InlineData("81a4 0 1 2 5 300.500000000 200.000000000 /a\n", 300L)]
    [InlineData("81a4 0 1 2 5 100.000000000 200.500000000 /a\n", null)]
    [InlineData("81a4 0 1 2 5 100.500000000 200.500000000 /a", null)]
    [InlineData("81a4 0 1 2 5 100 200 /a\n", null)]
    [InlineData("81a4 0 1 2 5 100.500000000 ? /a\n", null)]
    [InlineData("usage: stat\n", null)]
    public void Only_a_whole_line_with_a_fraction_in_its_mtime_is_a_version_and_the_later_time_counts(string output, long? changed) =>
        Assert.Equal(changed, StatProgram.Parse(output).SingleOrDefault().Status?.Version!.ChangedSeconds);

    private string Write(string name)
    {
        File.WriteAllText(work[name], name);
        File.SetLastWriteTimeUtc(work[name], Modified);
        return work[name];
    }
}
