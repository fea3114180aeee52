using Orchestrator.Daemon.Roots;

namespace Orchestrator.Tests.Unit.Daemon.Roots;

public sealed class InstanceRootsTests : IDisposable
{
    private const string Foreign = "is not a data root or exec root of orch";
    private const string Dockers = "holds Docker's data, which";
    private const string Mixed = "holds Docker's data beside orch's";

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("orch-roots");

    private InstanceRoots Roots => new($"{folder.FullName}/data", $"{folder.FullName}/exec/");

    public void Dispose() => folder.Delete(recursive: true);

    [Theory]
    [InlineData("")]
    [InlineData("data/ exec/")]
    [InlineData("data/lost+found/ data/daemon.log data/volumes/lost+found/")]
    [InlineData("data/orch-data-root data/notes.txt exec/orch-exec-root exec/api.sock")]
    [InlineData("data/daemon.lock exec/orch.pid")]
    [InlineData("data/daemon.lock exec/shim.log")]
    [InlineData("data/daemon.lock data/cgroup-root data/engine-id data/volumes/metadata.db data/backups/one exec/shim.lock exec/example/a")]
    public void New_roots_open_and_so_do_those_of_every_release(string paths)
    {
        Create(paths);
        Assert.Empty(Roots.Check());
        Roots.Claim().Dispose();
        Assert.Empty(Roots.Check());
        Assert.Equal(Roots.Data, InstanceRoots.FindDataRoot(Roots.Exec));
    }

    [Theory]
    [InlineData("data/photos/one.jpg", "--data-root", Foreign)]
    [InlineData("data/.hidden", "--data-root", Foreign)]
    [InlineData("data/build/main.o data/content/index.md", "--data-root", Foreign)]
    [InlineData("data/daemon.lock data/mail.db", "--data-root", Foreign)]
    [InlineData("data/orch-exec-root data/shim.log", "--data-root", Foreign)]
    [InlineData("data", "--data-root", "is not a folder")]
    [InlineData("data/overlay2/l/ data/volumes/v/_data/rows", "--data-root", Dockers)]
    [InlineData("data/containers/abc/config.v2.json", "--data-root", Dockers)]
    [InlineData("data/daemon.lock data/overlay2/l/", "--data-root", Dockers)]
    [InlineData("data/daemon.lock data/swarm/state.json", "--data-root", Mixed)]
    [InlineData("data/daemon.lock data/cgroup-root data/image/overlay2/imagedb/", "--data-root", Mixed)]
    [InlineData("exec/netns/blue", "--exec-root", Foreign)]
    [InlineData("exec/containerd/ exec/netns/", "--exec-root", Dockers)]
    [InlineData("exec/shim.lock exec/libnetwork/", "--exec-root", Mixed)]
    public void A_root_of_others_is_refused_and_gets_no_file(string paths, string flag, string reason)
    {
        Create(paths);
        var before = Listing();
        var problem = Assert.Single(Roots.Check());
        Assert.Equal(flag, problem.Where);
        Assert.Contains(reason, problem.Message, StringComparison.Ordinal);
        Assert.Equal(before, Listing());
    }

    [Fact]
    public void One_root_may_lie_in_the_other()
    {
        Create("data/run/");
        Assert.Empty(new InstanceRoots(Roots.Data, $"{Roots.Data}/run").Check());
    }

    [Theory]
    [InlineData("")]
    [InlineData("data/orch-data-root exec/orch-exec-root exec/csi/nfs/ exec/floating/ exec/plugins/")]
    public void Other_accounts_reach_only_the_sockets_also_in_the_roots_of_an_earlier_release(string paths)
    {
        Create(paths);
        Directory.CreateDirectory(Roots.Exec).UnixFileMode = (UnixFileMode)Convert.ToInt32("755", 8);
        Roots.Claim().Dispose();
        Assert.Equal("710 755 700 700 700", Modes("data exec exec/csi exec/floating exec/plugins"));
    }

    [Fact]
    public void Volumes_and_a_journal_on_other_disks_are_closed_there()
    {
        Create("data/orch-data-root exec/orch-exec-root exec/shim.log one/ other/");
        File.CreateSymbolicLink($"{Roots.Data}/volumes", "../one");
        File.CreateSymbolicLink($"{Roots.Data}/manager", "../other");
        Roots.Claim().Dispose();
        Assert.Equal("700 700 600", Modes("one other exec/shim.log"));
    }

    [Fact]
    public void A_socket_in_an_exec_root_below_the_data_root_stays_in_reach()
    {
        new InstanceRoots(Roots.Data, $"{Roots.Data}/run").Claim().Dispose();
        Assert.Equal("711", Modes("data"));
    }

    [Fact]
    public void A_root_shared_with_docker_can_be_suspended_but_loses_the_marker_that_a_purge_reads()
    {
        Create("data/orch-data-root data/cgroup-root data/overlay2/l/");
        Assert.Empty(Roots.CheckForSuspend());
        Roots.Claim().Dispose();
        Assert.False(File.Exists($"{Roots.Data}/orch-data-root"));
    }

    [Fact]
    public void Only_the_files_of_orch_are_deleted_and_no_link_is_followed()
    {
        Create("data/orch-data-root data/engine-id.new data/containers/a/upper/b data/volumes.bak/v data/volumes.1/v elsewhere/rows");
        File.CreateSymbolicLink($"{Roots.Data}/volumes", "../elsewhere");
        Assert.Empty(InstanceRoots.Clear(Roots.Data, RootLayout.Data));
        Assert.EndsWith("volumes.1, volumes.bak", InstanceRoots.Release(Roots.Data, RootLayout.Data), StringComparison.Ordinal);
        Assert.Equal("data data/volumes.1 data/volumes.1/v data/volumes.bak data/volumes.bak/v elsewhere elsewhere/rows", Listing());
    }

    private string Modes(string paths) =>
        string.Join(' ', paths.Split(' ').Select(path => Convert.ToString((int)File.GetUnixFileMode($"{folder.FullName}/{path}"), 8)));

    /// <param name="paths">Files, and folders with a slash at the end.</param>
    private void Create(string paths)
    {
        foreach (var path in paths.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(p => Path.Combine(folder.FullName, p)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            if (!path.EndsWith('/'))
                File.WriteAllText(path, "");
        }
    }

    private string Listing() => string.Join(' ', Directory.GetFileSystemEntries(folder.FullName, "*", SearchOption.AllDirectories)
        .Select(path => Path.GetRelativePath(folder.FullName, path)).Order(StringComparer.Ordinal));
}
