using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Build.Dockerfile;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

public sealed class DockerfileTests
{
    [Fact]
    public void Instructions_keep_their_lines_across_continuations_and_comments()
    {
        var file = DockerfileParser.Parse("# a comment\n\nfrom a AS b\nRUN one \\\n  # inside\n\n  two \\\r\n  three\nCOPY --from=b --chown=1:2 x y\nCMD [\"a\", \"b c\"]\nENTRYPOINT [not json]\n");
        Assert.Empty(file.Problems);
        Assert.Equal(
            ["3 FROM a AS b", "4 RUN one   two   three", "9 COPY --from=b --chown=1:2 x y", "10 CMD [\"a\", \"b c\"]",
                "11 ENTRYPOINT [not json]"],
            file.Instructions.Select(i => $"{i.Line} {i.Text}"));
        Assert.Equal("x y", file.Instructions[2].Rest);
        Assert.Equal(["from=b", "chown=1:2"], file.Instructions[2].Flags.Select(f => $"{f.Key}={f.Value}"));
        Assert.Equal(["a", "b c"], file.Instructions[3].Exec!.Value);
        Assert.Null(file.Instructions[4].Exec);
    }

    [Fact]
    public void The_escape_directive_counts_only_at_the_top()
    {
        Assert.Equal('`', DockerfileParser.Parse("# syntax=docker/dockerfile:1\n# escape=`\nFROM a\nRUN x `\n y\n").Instructions[1].Escape);
        Assert.Equal("RUN x  y", DockerfileParser.Parse("# escape=`\nFROM a\nRUN x `\n y\n").Instructions[1].Text);
        Assert.Equal('\\', DockerfileParser.Parse("FROM a\n# escape=`\n").Instructions[0].Escape);
    }

    [Fact]
    public void Every_mistake_is_reported_at_once_in_order()
    {
        var problems = DockerfileParser.Parse(
            """
            RUN early
            FROM a AS 1x
            COPPY a b
            COPY only
            COPY a b ${c
            COPY http://x/y /z
            ENV
            ENV A=1 B
            ONBUILD FROM x
            ONBUILD COPPY a b
            HEALTHCHECK --interval=5 CMD x
            HEALTHCHECK MAYBE
            EXPOSE 0 80/icmp
            SHELL /bin/sh
            RUN --mount=type=cach,target=/x \
                --network=lan true
            COPY --frm=x a b
            COPY --chmod=9 a b
            XYZZY
            RUN <<EOF
            """).Problems;
        Assert.Equal(
            [
                "1:1: RUN before the first FROM (only ARG is allowed there)",
                "2:11: invalid name for build stage: \"1x\" (a letter first, then letters, digits, _ . -)",
                "3:1: unknown instruction: COPPY (did you mean COPY?)",
                "4:1: COPY requires at least two arguments, but only one was provided. Destination could not be determined",
                "5:10: syntax error: bad substitution in ${c",
                "6:6: COPY does not accept a URL (http://x/y): use ADD",
                "7:1: ENV requires at least one argument",
                "8:1: syntax error - can't find = in \"B\". Must be of the form: name=value",
                "9:1: FROM isn't allowed as an ONBUILD trigger",
                "10:9: unknown instruction: COPPY (did you mean COPY?)",
                "11:1: invalid HEALTHCHECK --interval=5",
                "12:1: unknown type \"MAYBE\" in HEALTHCHECK (try CMD or NONE)",
                "13:8: invalid port: 0 (a number from 1 to 65535 or a range, with /tcp, /udp or /sctp)",
                "13:10: invalid port: 80/icmp (a number from 1 to 65535 or a range, with /tcp, /udp or /sctp)",
                "14:1: SHELL requires the arguments to be in JSON form: SHELL [\"/bin/sh\", \"-c\"]",
                "15:5: RUN --mount=type=cach,target=/x: unsupported mount type \"cach\" (did you mean cache?)",
                "16:5: invalid network mode \"lan\" in RUN --network (default, none or host)",
                "17:6: unknown flag: COPY --frm (did you mean --from?)",
                "18:6: invalid --chmod=9: it should be octal, such as 0755, or symbolic, such as u+x",
                "19:1: unknown instruction: XYZZY",
                "20:5: the here-document <<EOF has no end: no line is EOF",
            ],
            problems.Select(p => p.ToString()));
        Assert.Equal(
            "the Dockerfile cannot be empty: it is a file with no instructions",
            Assert.Single(DockerfileParser.Parse("# nothing\n").Problems).Message);
    }

    [Theory]
    [InlineData("$A", "one")]
    [InlineData("${A}b", "oneb")]
    [InlineData("$Ab", "")]
    [InlineData("${NO:-x y}", "x y")]
    [InlineData("${EMPTY:-x}", "x")]
    [InlineData("${EMPTY-x}", "")]
    [InlineData("${A:+there}", "there")]
    [InlineData("${NO:+there}", "")]
    [InlineData("${EMPTY+there}", "there")]
    [InlineData("${NO:-${A}/${B:-z}}", "one/two words")]
    [InlineData("\\$A", "$A")]
    [InlineData("'$A'", "$A")]
    [InlineData("\"$A  '$B'\"", "one  'two words'")]
    [InlineData("a\\ b", "a b")]
    [InlineData("\"a\\\"b\\n\"", "a\"b\\n")]
    [InlineData("$", "$")]
    [InlineData("${VERSION%%.*}", "3")]
    [InlineData("${VERSION%.*}", "3.12")]
    [InlineData("${VERSION#*.}", "12.1")]
    [InlineData("${VERSION##*.}", "1")]
    [InlineData("${VERSION%.\\*}", "3.12.1")]
    [InlineData("${VERSION/./-}", "3-12.1")]
    [InlineData("${VERSION//./-}", "3-12-1")]
    [InlineData("${VERSION/#/x}", "3.12.1")]
    [InlineData("a$/b", "a$/b")]
    public void Substitution_follows_the_shell_as_far_as_docker_does(string word, string expected) =>
        Assert.Equal(expected, InstructionWords.Expand(word, '\\', new(Lookup)));

    [Theory]
    [InlineData("${A")]
    [InlineData("${A:-x")]
    [InlineData("${A:%x}")]
    [InlineData("${A/x}")]
    [InlineData("${}")]
    [InlineData("\"open")]
    [InlineData("'open")]
    [InlineData("${NO:?must be given}")]
    public void Broken_substitution_is_refused(string word) =>
        Assert.Throws<FormatException>(() => InstructionWords.Expand(word, '\\', new(Lookup)));

    [Fact]
    public void Changes_make_a_config()
    {
        var config = ConfigChanges.Parse(
            ["ENV A=1 B=\"x y\"", "ENV A 2 and more", "LABEL a.b=c", "WORKDIR /a", "WORKDIR ../b/./c", "USER u:g", "EXPOSE 80 90-91/udp",
                "VOLUME [\"/v\"]", "CMD echo $A",
             "HEALTHCHECK --interval=1m30s --retries=2 CMD true", "STOPSIGNAL SIGINT"]);
        Assert.Equal(["A=2 and more", "B=x y"], config.Env!.Value);
        Assert.Equal("/b/c", config.WorkingDir);
        Assert.Equal(["/bin/sh", "-c", "echo $A"], config.Cmd!.Value);
        Assert.Equal(["80/tcp", "90/udp", "91/udp"], config.ExposedPorts!.Keys);
        Assert.Equal((90_000_000_000L, 2, "CMD-SHELL"),
            (config.Healthcheck!.Interval, config.Healthcheck.Retries, config.Healthcheck.Test!.Value[0]));
        Assert.Equal(("u:g", "SIGINT", "c"), (config.User, config.StopSignal, config.Labels!["a.b"]));
    }

    [Fact]
    public void Keys_differ_when_any_part_differs()
    {
        Assert.Equal(BuildCache.Key("p", "a", "b"), BuildCache.Key("p", "a", "b"));
        Assert.Equal(
            5, new[] { BuildCache.Key("p", "a", "b"), BuildCache.Key("p", "ab"), BuildCache.Key("p", "ab", ""),
                BuildCache.Key("q", "a", "b"), BuildCache.Key("p", "b", "a") }
                .Distinct().Count());
    }

    private static string? Lookup(string name) => name switch
    {
        "A" => "one",
        "B" => "two words",
        "EMPTY" => "",
        "VERSION" => "3.12.1",
        _ => null,
    };
}
