using System.Text;

namespace Orchestrator.Tests.Integration.Hosts;

/// <summary>Dockerfiles and ignore files of other systems, on each way that the command line has for them.</summary>
public sealed class BuildEncodingTests
{
    private const string Dockerfile = "FROM scratch\rCOPY . /Zürich/\r";

    [Fact]
    public async Task A_file_is_read_right_or_refused_and_an_ignored_file_is_in_no_result()
    {
        await using var host = await OrchHost.StartAsync();
        var context = Directory.CreateDirectory($"{host.Root}/context").FullName;
        await File.WriteAllTextAsync($"{context}/clé.pem", "private");
        await File.WriteAllTextAsync($"{context}/kept", "public");
        await File.WriteAllTextAsync($"{host.Root}/Outside", Dockerfile, Encoding.BigEndianUnicode);
        await File.WriteAllTextAsync($"{host.Root}/Outside.dockerignore", "# keys\rclé.pem\r", Encoding.Unicode);
        Assert.Equal(["kept"], await FilesAsync($"-f {host.Root}/Outside {context}"));

        await File.WriteAllTextAsync($"{context}/Dockerfile", Dockerfile, Encoding.Unicode);
        await File.WriteAllTextAsync($"{context}/.dockerignore", "Dockerfile\r.dockerignore\rclé.pem\r");
        Assert.Equal(["kept"], await FilesAsync(context));
        Assert.Equal(["kept"], await FilesAsync($"-f - {context} <{context}/Dockerfile"));
        Assert.Equal(["kept"], await FilesAsync("-", $"tar -C {context} -c . |"));
        (await BuildAsync($"- <{context}/Dockerfile")).Succeeded();

        const string refusal = ".dockerignore is not valid text";
        await File.WriteAllBytesAsync($"{context}/.dockerignore", Encoding.Latin1.GetBytes("clé.pem\n"));
        Assert.Contains(refusal, (await BuildAsync(context)).Error, StringComparison.Ordinal);
        Assert.Contains(refusal, (await BuildAsync("-", $"tar -C {context} -c . |")).Error, StringComparison.Ordinal);

        Task<ShellResult> BuildAsync(string arguments, string before = "") =>
            Shell.RunAsync("sh", ["-c", $"{before} {host.CommandLine} build {arguments}"]);

        async Task<IEnumerable<string?>> FilesAsync(string arguments, string before = "")
        {
            var output = $"{host.Root}/{Guid.NewGuid():N}";
            (await BuildAsync($"-o {output} {arguments}", before)).Succeeded();
            return Directory.GetFiles($"{output}/Zürich").Select(Path.GetFileName);
        }
    }
}
