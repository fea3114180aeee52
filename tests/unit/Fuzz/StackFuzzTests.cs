using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Syntax;

namespace Orchestrator.Tests.Unit.Fuzz;

public sealed partial class StackFuzzTests
{
    private static readonly string Golden = Checkout.At("tests/unit/Cli/Compose/Golden");

    /// <summary>The files that the samples name. All cases share them.</summary>
    private static readonly Dictionary<string, byte[]> Named = Directory.GetFiles(Golden, "*", SearchOption.AllDirectories)
        .Order(StringComparer.Ordinal)
        .DistinctBy(Path.GetFileName, StringComparer.Ordinal)
        .ToDictionary(path => Path.GetFileName(path), File.ReadAllBytes, StringComparer.Ordinal);

    private static readonly string[] Variables = ["$", "$$", "${", "}", "${TAG}", "${A:-", "${A:?", "${TAG:+", "$TAG", "${EMPTY}", "${A-}"];

    private static readonly Fuzzer Stacks = new(
        "stack files",
        new([.. Directory.GetFiles(Golden, "*.yml", SearchOption.AllDirectories).Order(StringComparer.Ordinal).Select(File.ReadAllBytes)],
        [
            .. Variables, "[", "]", "{", "[]", "{}", "[[]]", "[{}]", "~", "\"\"", "\"\\0\"", "\"\\ud800\"", ":", "-", "- ", ": ", ",",
            "#", "|", ">-", "? ", "&a", "*a", "<<:", "!reset", "!override", "!", "!!str", "%", "%YAML 1.2\n", "---\n", "...\n", "true",
            "1e999", "0.0000000001", "99999999h", "/", "..", "~/", "=", "{{", "}}", "extends:", "include:", "stack.yml", "build:",
            "file:", "1-9",
            "!<", ">", "%TAG ! ", "\\U", "\\u0041",
        ]),
        ReadStack)
    {
        MaxAllocation = input => (4 << 20) + (8000L * input.Length) + (PortRange().Count(Encoding.Latin1.GetString(input)) * (400L << 20)),
    };

    private static readonly Fuzzer EnvFiles = new(
        "env files",
        new(
            [
                "# note\nA=1\nexport B = two # note\nC='$A\nmore'\nD=\"${A:-x}\\n\\\"$B\\$\"\nE\nF: six\r\n"u8.ToArray(),
                Encoding.Unicode.GetBytes("\ufeffA=é\rB=${A}${C:+${A}}\r"),
            ],
            [.. Variables, "=", "#", " #", "export ", ": ", "\nA=", "“", "\\n"]),
        ReadEnvFile) { Error = typeof(StackLimitException) };

    [Fact]
    public void A_stack_file_gives_a_stack_or_problems() => Stacks.Run(400);

    [Fact]
    public void An_env_file_gives_variables_or_problems() => EnvFiles.Run(3000);

    [Theory]
    [InlineData("services: {a: {image: x, env_file: \"\\0\"}}")]
    [InlineData("include: [\"\\0\"]")]
    [InlineData("a: [b\u2028c")]
    [InlineData("a: \"\\UFFFFFFFF\"")]
    [InlineData("a: \"\\ud800\\u0041\"")]
    [InlineData("a: !<> b")]
    [InlineData("a: !!str] b")]
    [InlineData("%TAG ! \n")]
    [InlineData("include:\n  - {path: two.yml[, env_file: none.env, name: x}\nservices:\n  web:\n    image: x\n")]
    [InlineData("...\n\n  P }   s:\n  log:\n    image:")]
    public void A_stack_file_that_once_caused_a_fault_causes_none(string text) => Stacks.Check(Encoding.UTF8.GetBytes(text));

    private static void ReadStack(byte[] input)
    {
        var result = ComposeReader.Read(new ComposeInputs
        {
            Files = [new ComposeText("stack.yml", input, "/stack/stack.yml")],
            Folder = "/stack",
            Environment = new Dictionary<string, string>(StringComparer.Ordinal) { ["TAG"] = "1.2", ["EMPTY"] = "", ["COUNT"] = "4" },
            ReadFile = path => path == "/stack/stack.yml" ? input : Named.GetValueOrDefault(Path.GetFileName(path)),
        });
        Assert.NotEqual(result.File is null, result.Problems.Count == 0);
        if (result.File is { } file)
            Assert.NotEmpty(ComposeWriter.Write(file.Source));
    }

    private static void ReadEnvFile(byte[] input)
    {
        var problems = new ProblemList();
        var text = FileText.Read(".env", input, problems);
        Assert.Equal(text is null, problems.Any);
        var source = new EnvSource(".env", text ?? "", EnvSyntax.Compose);
        foreach (var (name, _) in EnvFile.Parse(source, name => name == "TAG" ? "1.2" : null, problems, new StackBudget()))
            Assert.NotEmpty(name);
    }

    /// <summary>A long range stands for as many ports, which is no fault.</summary>
    [GeneratedRegex("[0-9]-[0-9]{3}", RegexOptions.CultureInvariant)]
    private static partial Regex PortRange();
}
