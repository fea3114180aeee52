using Orchestrator.Daemon;
using Orchestrator.Linux;

namespace Orchestrator.Tests.Unit.Daemon;

public sealed class ApiSocketTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("orch-socket");

    private string Socket => Path.Combine(folder.FullName, "orch.sock");

    /// <summary>A group that this user may give its files to.</summary>
    private string Group => $"{FileOps.Status(folder.FullName)!.Value.Gid}";

    public void Dispose() => folder.Delete(recursive: true);

    [Theory]
    [InlineData(FileKind.Regular)]
    [InlineData(FileKind.Fifo)]
    [InlineData(FileKind.Symlink)]
    [InlineData(FileKind.Directory)]
    public void A_file_that_is_not_a_socket_is_never_removed(FileKind kind)
    {
        if (kind == FileKind.Regular)
            File.WriteAllText(Socket, "");
        else if (kind == FileKind.Fifo)
            Fifo.Make(Socket);
        else if (kind == FileKind.Symlink)
            File.CreateSymbolicLink(Socket, "/dev/null");
        else
            Directory.CreateDirectory(Socket);
        Assert.Contains("is not a socket", Assert.Throws<DaemonException>(() => ApiSocket.Clear(Socket)).Message, StringComparison.Ordinal);
        Assert.Equal(kind, FileOps.Status(Socket)?.Kind);
    }

    [Fact]
    public void A_stale_socket_makes_way_and_a_live_one_does_not()
    {
        UnixListener.Bind(Socket).Dispose();
        using (ApiSocket.Open(Socket, Group))
        {
            var refused = Assert.Throws<DaemonException>(() => ApiSocket.Open(Socket, Group));
            Assert.Contains("another daemon answers on", refused.Message, StringComparison.Ordinal);
            Assert.Equal("660", Convert.ToString(FileOps.Status(Socket)!.Value.Permissions, 8));
        }

        Assert.Null(FileOps.Status(Socket));
    }

    [Fact]
    public void The_kernel_takes_a_second_group_and_keeps_the_mode()
    {
        using var own = ApiSocket.Open(Socket, Group);
        SocketAcl.AddGroup(Socket, 4711);
        var list = ExtendedAttributes.Get(Socket, "system.posix_acl_access");
        Assert.NotNull(list);
        Assert.Contains("0800060067120000", Convert.ToHexString(list), StringComparison.Ordinal); // a named group, rw, 4711
        Assert.Equal("660", Convert.ToString(FileOps.Status(Socket)!.Value.Permissions, 8));
    }

    [Fact]
    public void The_socket_of_a_program_that_has_taken_the_path_stays()
    {
        using var own = ApiSocket.Open(Socket, Group);
        own.Listener.Dispose();
        File.Delete(Socket);
        using var other = ApiSocket.Open(Socket, Group);
        own.Dispose();
        Assert.True(UnixListener.IsListening(Socket));
    }
}
