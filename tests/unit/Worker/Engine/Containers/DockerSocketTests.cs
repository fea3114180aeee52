using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

public sealed class DockerSocketTests : IDisposable
{
    private const string Source = "/var/run/docker.sock";

    private readonly DirectoryInfo host = Directory.CreateTempSubdirectory("orch-docker");
    private readonly DockerSocket docker;

    public DockerSocketTests()
    {
        host.CreateSubdirectory("run/orch");
        host.CreateSubdirectory("run/systemd/system");
        UnixListener.Bind(Own).Dispose();
        docker = new(Own, host.FullName);
    }

    private string Own => $"{host.FullName}/run/orch/orch.sock";

    private string Dockers => $"{host.FullName}/run/docker.sock";

    public void Dispose() => host.Delete(recursive: true);

    [Theory]
    [InlineData("/var/run/docker.sock", true)]
    [InlineData("/run/docker.sock", true)]
    [InlineData("//var/run/./docker.sock", true)]
    [InlineData("/srv/run/docker.sock", false)]
    [InlineData("/var/run", false)]
    public void Without_docker_a_bind_of_its_socket_gets_the_daemons(string source, bool isReplaced) =>
        Assert.Equal(isReplaced ? Own : source, docker.Resolve(source));

    [Fact]
    public void The_dead_socket_of_a_removed_docker_does_not_count_and_is_not_deleted()
    {
        UnixListener.Bind(Dockers).Dispose();
        Assert.Equal(Own, docker.Resolve(Source));
        Assert.NotNull(docker.Link());
        Assert.Equal(FileKind.Socket, FileOps.Status(Dockers)?.Kind);
    }

    [Fact]
    public void A_program_that_listens_at_the_path_keeps_it()
    {
        using var other = Listen();
        Assert.Equal(Source, docker.Resolve(Source));
        Assert.NotNull(docker.Link());
        docker.Unlink();
        Assert.True(UnixListener.IsListening(Dockers));
    }

    [Fact]
    public void A_docker_that_is_installed_later_gets_the_path_even_while_it_is_stopped()
    {
        Assert.Null(docker.Link());
        Assert.Equal("orch/orch.sock", new FileInfo(Dockers).LinkTarget);
        Assert.Null(docker.Link());
        File.WriteAllText(Path.Combine(host.CreateSubdirectory("usr/bin").FullName, "dockerd"), "");
        Assert.Equal("Docker is installed", docker.Link());
        Assert.Null(FileOps.Status(Dockers));
        Assert.Equal(Source, docker.Resolve(Source));
    }

    [Fact]
    public void The_operators_link_stays()
    {
        File.CreateSymbolicLink(Dockers, Own);
        Assert.Null(docker.Link());
        docker.Unlink();
        Assert.Equal(Own, new FileInfo(Dockers).LinkTarget);
    }

    [Fact]
    public void A_second_daemon_gives_its_containers_its_own_socket_and_leaves_the_link()
    {
        Assert.Null(docker.Link());
        var second = new DockerSocket("/run/two/orch.sock", host.FullName);
        Assert.Equal("/run/two/orch.sock", second.Resolve(Source));
        second.Unlink();
        Assert.NotNull(FileOps.Status(Dockers));
    }

    private SafeFileHandle Listen()
    {
        var socket = UnixListener.Bind(Dockers);
        UnixListener.Listen(socket);
        return socket;
    }
}
