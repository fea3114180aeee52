using Orchestrator.Worker.Engine.Containers.Files;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

public sealed class StartCheckTests : IDisposable
{
    private readonly string layer = Directory.CreateTempSubdirectory("orch-layer-").FullName;

    public StartCheckTests()
    {
        Directory.CreateDirectory($"{layer}/usr/bin");
        Directory.CreateDirectory($"{layer}/etc");
        Directory.CreateSymbolicLink($"{layer}/bin", "usr/bin");
        File.WriteAllText($"{layer}/usr/bin/server", "");
        File.SetUnixFileMode($"{layer}/usr/bin/server", UnixFileMode.UserExecute);
        File.CreateSymbolicLink($"{layer}/usr/bin/tool", "/opt/tool");
        File.WriteAllText($"{layer}/etc/passwd", "www:x:33:33::/:/bin/false\n");
    }

    [Theory]
    [InlineData("server", "", null)]
    [InlineData("./server", "", null)]
    [InlineData("typo", "", "exec: \"typo\": executable file not found in $PATH")]
    [InlineData("/app/run", "ap", "exec: \"/app/run\": stat /app/run: no such file or directory")]
    [InlineData("/etc/passwd", "", "exec: \"/etc/passwd\": permission denied")]
    [InlineData("/app/run", "app", null)]
    [InlineData("typo", "usr/bin", null)]
    [InlineData("/usr/bin/typo", "bin/typo", null)]
    [InlineData("tool", "opt", null)]
    public void A_program_is_missing_only_if_no_mount_can_bring_it(string program, string mount, string? problem) =>
        Assert.Equal(problem, Check(mount).FindProblem(new() { Args = [program], Env = ["PATH=/bin"], Cwd = "/bin" }, null));

    [Theory]
    [InlineData("www", "", true)]
    [InlineData("1234:5", "", true)]
    [InlineData("typo", "", false)]
    [InlineData("typo", "etc/passwd", true)]
    public void A_user_is_missing_only_if_no_mount_can_bring_it(string user, string mount, bool starts) =>
        Assert.Equal(starts, Check(mount).FindProblem(new() { Args = ["/bin/server"] }, user) is null);

    public void Dispose() => Directory.Delete(layer, recursive: true);

    private StartCheck Check(string mount) => new([layer], mount.Split(' ', StringSplitOptions.RemoveEmptyEntries).ToHashSet());
}
