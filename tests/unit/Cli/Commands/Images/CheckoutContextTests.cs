using System.Text;
using Orchestrator.Cli.Local;
using Orchestrator.Files.Archives;

namespace Orchestrator.Tests.Unit.Cli.Commands.Images;

/// <summary>One commit gives one build context, however Git has checked it out.</summary>
public sealed class CheckoutContextTests : IAsyncLifetime
{
    private readonly string root = Directory.CreateTempSubdirectory("orch-unit-").FullName;
    private FakeEngine engine = null!;

    public async ValueTask InitializeAsync()
    {
        engine = (await FakeEngine.StartAsync()).On("POST /build", """{"aux":{"ID":"sha256:00"}}""");
        Script("""
            git init -q linux && cd linux && mkdir -p app/Static app/logs
            printf '*.bat text eol=crlf\n*.bin -text\n' >.gitattributes
            cd app
            printf 'FROM scratch\nCOPY . /\n' >Dockerfile
            printf 'logs\n*.TMP\n' >.dockerignore
            printf '#!/bin/sh\necho up\n' >start && chmod +x start
            printf '#!/bin/sh\n' >library.sh
            printf 'echo\r\n' >run.bat
            printf 'a\r\nb\n' >data.bin
            printf 'committed\r\nlike this\r\n' >dos.txt
            echo x | tee Static/Logo.svg logs/old a.TMP >b.tmp
            ln -s Static/Logo.svg logo
            git add -A .. && git -c user.name=test -c user.email=test@localhost commit -q -m first
            """);
    }

    public async ValueTask DisposeAsync()
    {
        await engine.DisposeAsync();
        Directory.Delete(root, recursive: true);
    }

    [Theory]
    [InlineData("-c core.autocrlf=true", "grep -qP '\\r' start")]
    [InlineData("-c core.symlinks=false", "test ! -L logo")]
    [InlineData("", "git config core.filemode false && chmod -x start")]
    [InlineData("", "git config core.filemode false && find . -type f -exec chmod 777 {} +")]
    [InlineData("-c core.ignorecase=true", "mv Static static && mv static/Logo.svg static/logo.SVG")]
    public async Task A_checkout_as_on_Windows_or_macOS_sends_the_files_of_a_checkout_on_Linux(string settings, string then)
    {
        Script($"git clone -q {settings} linux other && cd other/app && {then}");
        var expected = await SendAsync("linux/app");
        Assert.Contains("start Regular 755 #!/bin/sh\necho up\n", expected);
        Assert.Contains("logo Symlink 777 Static/Logo.svg", expected);
        Assert.Contains("dos.txt Regular 644 committed\r\nlike this\r\n", expected);
        Assert.Contains("b.tmp Regular 644 x\n", expected);
        Assert.Equal(expected, await SendAsync("other/app"));
    }

    [Fact]
    public async Task An_uncommitted_change_is_sent_and_an_untracked_file_stays_as_it_is()
    {
        Script(@"git clone -q -c core.autocrlf=true linux other && cd other/app && printf 'echo more\r\n' | tee -a start >new");
        var sent = await SendAsync("other/app");
        Assert.Contains("start Regular 755 #!/bin/sh\necho up\necho more\n", sent);
        Assert.Contains("new Regular 644 echo more\r\n", sent);
    }

    [Fact]
    public async Task The_files_of_a_submodule_are_sent_as_on_Linux_too()
    {
        Script("""
            git init -q -b main outer && cd outer && git config core.autocrlf true && echo 'FROM scratch' >Dockerfile
            git clone -q -c core.autocrlf=true ../linux inner && git submodule -q add ../linux inner && grep -qP '\r' inner/app/start
            """);
        File.WriteAllText(Path.Combine(root, "outer/.dockerignore"), "**/.git\n");
        Assert.Contains("inner/app/start Regular 755 #!/bin/sh\necho up\n", await SendAsync("outer"));
    }

    [Fact]
    public void Text_files_have_CRLF_on_Windows_also_without_autocrlf()
    {
        const string listing =
            "100644 0123 0\ti/lf    w/crlf  attr/text=auto             \ta b\0100644 0123 0\ti/lf    w/crlf  attr/ \tc\0";
        var index = GitIndex.Parse(listing, "core.autocrlf true\ncore.autocrlf false\n", isWindows: true);
        Assert.Equal((true, false), (index.Find("a b")?.HasConvertedLineEnds, index.Find("c")?.HasConvertedLineEnds));
    }

    [Fact]
    public void A_listing_without_line_ends_has_the_modes_and_converts_no_file()
    {
        var file = GitIndex.Parse("100755 0123 0\ti/a b\0", "core.filemode false\n", isWindows: false).Find("i/a b");
        Assert.Equal(new("i/a b") { IsExecutable = true }, file);
    }

    private void Script(string script) => Assert.NotNull(
        LocalProgram.Ask("sh", ["-ec", $"umask 022; export GIT_CONFIG_GLOBAL=/dev/null\n{script}"], root));

    private async Task<List<string>> SendAsync(string folder)
    {
        var ran = await Run.OrchAsync(
            ["-H", $"unix://{engine.Socket}", "build", folder], root, "", ("PATH", Environment.GetEnvironmentVariable("PATH")!));
        Assert.True(ran.Code == 0, ran.Error);
        var (tar, entries) = (new TarScanner(new MemoryStream(Encoding.UTF8.GetBytes(engine.Calls[^1].Body))), new List<string>());
        while (tar.Next() is { } entry)
        {
            using var content = new StreamReader(tar.Content, leaveOpen: true);
            entries.Add($"{entry.Name} {entry.Kind} {Convert.ToString(entry.Mode, 8)} {entry.LinkName}{content.ReadToEnd()}");
        }

        return entries;
    }
}
