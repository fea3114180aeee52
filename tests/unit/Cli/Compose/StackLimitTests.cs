using System.Text;
using Orchestrator.Cli.Compose;

namespace Orchestrator.Tests.Unit.Cli.Compose;

/// <summary>Small files that stand for large stacks are read, or refused with the name of a limit.</summary>
public sealed class StackLimitTests
{
    private const string One = "services: {a: {image: x}}";

    [Theory]
    [InlineData(".env", One)]
    [InlineData("a.env", "services: {a: {image: x, env_file: a.env}}")]
    public void Variables_that_double_each_other_are_refused_at_their_line(string file, string stack) => Assert.Equal(
        $"{file}:21:1: the value with its variables is longer than 4 MiB", Problem(stack, name => name == file ? Doubling(40) : null));

    [Fact]
    public void Many_uses_of_a_long_variable_are_refused() => Assert.Contains(
        "the stack has more than 64 MiB of text",
        Problem(
            "services:\n  a:\n    image: x\n" + Lines(100, i => $"  s{i}: {{image: x, environment: [V18]}}"),
            name => name == ".env" ? Doubling(18) : null),
        StringComparison.Ordinal);

    [Fact]
    public void A_file_that_is_included_on_many_paths_is_loaded_once()
    {
        var reads = 0;
        var result = Read("include: [1.yml]", name =>
        {
            reads += name == ".env" ? 0 : 1;
            return name == ".env" ? "A=1" : Number(name) is < 40 and var i ? $"include: [{i + 1}.yml, ./{i + 1}.yml]" : One;
        });
        Assert.Equal(("a", 40), (Assert.Single(result.File!.Services).Name, reads));
    }

    [Fact]
    public void A_file_that_is_included_with_ever_other_variables_is_refused() => Assert.EndsWith(
        "the stack is made of more than 10000 stack files",
        Problem("include: [1.yml]", name => name.EndsWith(".env", StringComparison.Ordinal) ? $"V{name[..^4]}=1"
            : Number(name) is < 40 and var i ? "include:\n" + Lines(2, _ => $"- {{path: {i + 1}.yml, env_file: {i}.env}}")
            : One),
        StringComparison.Ordinal);

    [Fact]
    public void A_chain_of_includes_has_a_limit() => Assert.Equal(
        "100.yml:1:11: files include each other more than 100 levels deep",
        Problem("include: [1.yml]", name => name == ".env" ? null : $"include: [{Number(name) + 1}.yml]"));

    [Fact]
    public void A_long_chain_of_extends_is_read_from_either_end()
    {
        const int length = 2000;
        var stack = "services:\n" + Lines(length, i => $"  s{i - 1}: {{extends: s{i}}}") + $"  s{length}: {{image: last}}";
        Assert.Equal(length + 1, Read(stack).File!.Services.Count(s => s.Image == "last"));
    }

    [Fact]
    public void A_chain_of_extends_that_grows_at_each_link_is_refused() => Assert.Contains(
        "the stack has more than 1000000 values",
        Problem("services:\n  s0: {image: x}\n" + Lines(2000, i => $"  s{i}: {{extends: s{i - 1}, labels: {{l{i}: x}}}}")),
        StringComparison.Ordinal);

    [Fact]
    public void A_long_range_of_ports_is_read() =>
        Assert.Equal(30_000, Read("services: {a: {image: x, ports: ['10001-40000:10001-40000/udp']}}").File!.Services[0].Ports.Count);

    [Fact]
    public void Many_long_ranges_of_ports_are_refused() => Assert.StartsWith(
        "stack.yml:8:7: the stack has more than 1000000 values",
        Problem("services:\n  a:\n    image: x\n    ports:\n" + Lines(1000, _ => "    - 1-65535")), StringComparison.Ordinal);

    [Fact]
    public void Braces_that_are_not_closed_are_text() => Assert.Equal(
        1_000_000, Read($"services: {{a: {{image: x, environment: {{A: '{new string('{', 1_000_000)}'}}}}}}")
            .File!.Services[0].Environment["A"]!.Length);

    [Fact]
    public void Aliases_count_with_their_levels() => Assert.EndsWith(
        "mappings and lists are nested more than 100 levels deep",
        Problem($"x-a: &a {new string('[', 60)}{new string(']', 60)}\nx-b: {new string('[', 60)}*a {new string(']', 60)}\n{One}"),
        StringComparison.Ordinal);

    [Fact]
    public void Nested_defaults_have_a_limit() => Assert.Equal(
        "stack.yml:1:7: variables are nested more than 20 levels deep",
        Problem($"name: {string.Concat(Enumerable.Repeat("${A:-", 21))}{new string('}', 21)}"));

    [Fact]
    public void Endless_cycles_are_refused() => Assert.EndsWith(
        "services depend on each other in more than 1000 cycles",
        Problem($"x-all: &all [{Lines(50, i => $" s{i},")} ]\nservices:\n" + Lines(50, i => $"  s{i}: {{image: x, depends_on: *all}}")),
        StringComparison.Ordinal);

    [Fact]
    public void The_list_of_problems_says_where_it_ends()
    {
        var problems = Read(One + "\n" + Lines(3000, i => $"key{i}: 1")).Problems;
        Assert.Equal((1001, "more than 1000 problems: the others are not shown"), (problems.Count, problems[^1].Message));
    }

    private static string Doubling(int lines) => "V0=xxxxxxxx\n" + Lines(lines, i => $"V{i}=${{V{i - 1}}}${{V{i - 1}}}");

    private static string Lines(int count, Func<int, string> line) => string.Concat(Enumerable.Range(1, count).Select(i => line(i) + "\n"));

    private static int Number(string name) => int.Parse(Path.GetFileNameWithoutExtension(name));

    private static string Problem(string stack, Func<string, string?>? files = null) =>
        Assert.Single(Read(stack, files).Problems).ToString();

    private static ComposeResult Read(string stack, Func<string, string?>? files = null) => ComposeReader.Read(new ComposeInputs
    {
        Files = [new ComposeText("stack.yml", Encoding.UTF8.GetBytes(stack), "/stack/stack.yml")],
        Folder = "/stack",
        ReadFile = path => files?.Invoke(Path.GetFileName(path)) is { } text ? Encoding.UTF8.GetBytes(text) : null,
    });
}
