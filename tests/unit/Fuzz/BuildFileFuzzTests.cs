using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Files;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Build.Dockerfile;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Unit.Fuzz;

public sealed partial class BuildFileFuzzTests
{
    private const string Stages = """
        # syntax=docker/dockerfile:1
        # check=skip=JSONArgsRecommended;error=false
        ARG BASE=busybox TAG
        FROM --platform=$BUILDPLATFORM ${BASE:-x}:${TAG#v*} AS one
        ENV A=1 B="two $A" \
            C='${A}'
        RUN --mount=type=cache,target=/c,sharing=locked,mode=0755,uid=1 --mount=type=secret,id=s --network=none echo <<-"EOF"
        	text
        EOF
        FROM one
        COPY --from=0 --chmod=u+x,go=r --chown=1:2 --exclude=*.md --link ["a", "b/"]
        ADD --checksum=sha256:00 https://example.test/a.git?tag=v2#main:sub /a
        """;

    private const string Settings = """
        FROM scratch
        LABEL a=b "c d"=${V/a*/b}${V//?/x}${V%%.*}
        ENV old value
        EXPOSE 80 53/udp 127.0.0.1:8:8-9
        HEALTHCHECK --interval=1m30s --retries=3 CMD ["true"]
        ONBUILD COPY <<A /a
        $V
        A
        SHELL ["/bin/sh", "-c"]
        STOPSIGNAL SIGTERM
        USER ${V:+1}:1
        VOLUME ["/v"]
        WORKDIR ../w
        ENTRYPOINT run it
        """;

    private static readonly string[] Paths = ["a", "a/b", "a/b/c.md", "src/x.go", "node_modules/a/b", "]", "é/😀"];

    private static readonly Fuzzer Dockerfiles = new(
        "Dockerfiles",
        new([Encoding.UTF8.GetBytes(Stages), Encoding.UTF8.GetBytes(Settings), "# escape=`\r\nFROM a\r\nRUN b `\r\n c\r\n"u8.ToArray()],
        [
            "$", "${", "}", "${V:-", "${V?", "${V##", "${V//", "${V%", "/", "*", "\\\n", "<<", "<<-", "<<A", "\nA\n", "--", "--mount=",
            "--from=", "=", ",", "[", "]", "[]", "[\"\"]", "[null]", "\"\"", "\nFROM ", "\nONBUILD ", "\nENV ", "\nARG ",
            "\nHEALTHCHECK ", "CMD", "AS", "NONE", "#", "type=tmpfs,size=", "git@", "http://", "[::", "%", "9999999h",
        ]),
        ReadDockerfile)
    {
        Error = typeof(ImageException),
        MaxAllocation = input => (1 << 20) + (4000L * input.Length) + (PortRange().Count(Encoding.Latin1.GetString(input)) * (32L << 20)),
    };

    private static readonly Fuzzer IgnoreFiles = new(
        "ignore files",
        new(["# note\n**/*.md\n!a/b/c.m?\n/src/[a-z]*.go\nnode_modules/\n./a/../[^]x]\n\\**\na**b\n"u8.ToArray(),
                "**\r\n!**/b/**\r\n"u8.ToArray()],
            ["*", "**", "**/", "?", "[", "]", "[^", "-", "[z-a]", "!", "/", "..", "#", "a", "b"]),
        input =>
        {
            var ignore = DockerIgnore.Parse(BuildFile.Read(new MemoryStream(input), ".dockerignore"));
            var excluded = Paths.Where(ignore.Excludes).ToList();
            Assert.False(excluded.Count > 0 && ignore.IsEmpty);
        }) { Error = typeof(ImageException) };

    [Fact]
    public void A_dockerfile_gives_instructions_or_problems() => Dockerfiles.Run(1000);

    [Fact]
    public void An_ignore_file_gives_patterns_or_its_error() => IgnoreFiles.Run(3000);

    /// <summary>Regular expressions are the reference: they are right, but slow to make.</summary>
    [Fact]
    public void Patterns_match_what_their_regular_expressions_match() => new Fuzzer(
        "patterns against regular expressions",
        new(["a*b?/**/a ab/a/b/a"u8.ToArray(), "*a aab"u8.ToArray()], ["*", "**", "?", "/", "a", "b"]),
        input =>
        {
            var words = string.Concat(input.Take(24).Select(b => "ab/*? ".Contains((char)b) ? (char)b : 'a')).Split(' ');
            var (pattern, value) = (words[0], words[^1]);
            var path = Wildcard().Replace(
                pattern, m => m.Value switch { "**/" => "(?:.*/)?", "**" => ".*", "*" => "[^/]*", _ => "[^/]" });
            Assert.Equal(Regex.IsMatch(value, $"^{path}$"), PathPattern.Compile(pattern).IsMatch(value));

            var shell = Regex.Replace(pattern, @"\*+", ".*").Replace('?', '.');
            var variables = new BuildVariables(_ => value);
            var escaped = pattern.Replace("/", "\\/", StringComparison.Ordinal);
            Assert.Equal(new Regex($"^{shell}").Replace(value, "", 1), InstructionWords.Expand($"${{V##{escaped}}}", '\\', variables));
            Assert.Equal(new Regex($"{shell}$").Replace(value, "", 1), InstructionWords.Expand($"${{V%%{escaped}}}", '\\', variables));
            Assert.Equal(
                pattern.Length == 0 ? value : Regex.Replace(value, shell, "-"), InstructionWords.Expand($"${{V//{escaped}/-}}", '\\', variables));
        }).Run(500);

    [Theory]
    [InlineData("FROM \"a AS b\"")]
    public void A_dockerfile_that_once_caused_a_fault_causes_none(string text) => Dockerfiles.Check(Encoding.UTF8.GetBytes(text));

    private static void ReadDockerfile(byte[] input)
    {
        var file = DockerfileParser.Parse(BuildFile.Read(new MemoryStream(input), "Dockerfile"));
        if (!file.Problems.IsEmpty)
            return;
        var (globals, stages) = StageSplitter.Divide(file.Instructions);
        var variables = new BuildVariables(name => name == "V" ? "a.b" : null);
        try
        {
            BuildArguments.Globals(new() { Context = Stream.Null }, Platforms.Host, globals, variables);
            Assert.NotEmpty(StagePlan.Build(stages, null, variables, _ => false));
            var config = file.Instructions.Aggregate(new ImageConfig(), (before, step) => ConfigChanges.Apply(before, step, variables));
            DockerfileParser.ParseTriggers(config.OnBuild ?? [], 1);
        }
        catch (FormatException e) when (e.TargetSite?.DeclaringType?.Assembly != typeof(int).Assembly)
        {
            throw ImageException.Invalid(e.Message, e); // as the build does
        }
    }

    /// <summary>A long range stands for as many ports, which is no fault.</summary>
    [GeneratedRegex("[0-9]-[0-9]{3}", RegexOptions.CultureInvariant)]
    private static partial Regex PortRange();

    [GeneratedRegex(@"\*\*/|\*\*|\*|\?", RegexOptions.CultureInvariant)]
    private static partial Regex Wildcard();
}
