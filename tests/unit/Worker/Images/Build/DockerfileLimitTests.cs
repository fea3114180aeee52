using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Dockerfile;

namespace Orchestrator.Tests.Unit.Worker.Images.Build;

public sealed class DockerfileLimitTests
{
    [Theory]
    [InlineData("ENV A=$A$A")]
    [InlineData("ENV A=${A//?/$A}")]
    public void Variables_that_multiply_are_refused(string line) => Assert.Equal(
        $"{line}: the variables of the build insert more than 16 MiB of text",
        Assert.Throws<ImageException>(() => ConfigChanges.Parse(["ENV A=xxxxxxxx", .. Enumerable.Repeat(line, 40)])).Message);

    [Fact]
    public void Nested_substitutions_have_a_limit() =>
        Assert.Equal("substitutions are nested more than 100 levels deep", Problem("ENV A=" + Times("${A:-", 100_000)));

    [Fact]
    public void Instructions_have_a_limit() =>
        Assert.Equal("the Dockerfile has more than 10000 instructions", Problem(Times("USER a\n", 20_000)));

    [Fact]
    public void Here_documents_have_a_limit() =>
        Assert.Equal("the instruction has more than 1000 here-documents", Problem($"RUN {Times("<<A ", 1001)}\n{Times("A\n", 1001)}"));

    [Theory]
    [InlineData("COPY <<a/../../b /c\ntext\na/../../b")]
    [InlineData("RUN <<a/../../b\n#!/bin/sh\na/../../b")]
    public void A_here_document_cannot_name_a_file_in_another_folder(string text) =>
        Assert.Equal("the here-document <<a/../../b becomes a file, so its name must not contain a slash", Problem(text));

    [Fact]
    public void The_list_of_problems_says_where_it_ends()
    {
        var problems = DockerfileParser.Parse(Times("WHAT\n", 5000)).Problems;
        Assert.Equal((1001, "more than 1000 problems: the others are not shown"), (problems.Length, problems[^1].Message));
    }

    [Fact]
    public void Ranges_that_overlap_expose_each_port_once() => Assert.Equal(
        5001, ConfigChanges.Parse([$"EXPOSE 7/udp {Times("1-4000 2000-5000 ", 10_000)}"]).ExposedPorts!.Count);

    [Fact]
    public void A_pattern_is_removed_from_a_long_value() =>
        Assert.Equal("b", InstructionWords.Expand("${V#*a.}", '\\', new(_ => new string('a', 1_000_000) + ".b")));

    private static string Times(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static string Problem(string text) => Assert.Single(DockerfileParser.Parse("FROM a\n" + text).Problems).Message;
}
