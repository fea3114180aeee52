using System.Reflection;
using System.Reflection.Emit;
using System.Text;
using Orchestrator.Linux.Netlink;

namespace Orchestrator.Tests.Unit.Fuzz;

/// <summary>Every parser of replies gets every message. The parsers are found by their parameters, so a new one takes part.</summary>
public sealed class NetlinkFuzzTests
{
    private const BindingFlags Static = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Link, address, route, neighbour, rule, error, socket, two of IPsec, nft chain and rule, connection.</summary>
    private static readonly (ushort Type, int Header)[] Kinds =
        [(16, 16), (20, 8), (24, 12), (28, 12), (32, 12), (2, 20), (20, 72), (16, 224), (19, 168), (0xa03, 4), (0xa06, 4), (0x100, 4)];

    private static readonly string[] Expressions = ["meta", "ct", "payload", "bitwise", "cmp", "immediate", "match", "target", "lookup"];

    private static readonly List<Parser> Parsers =
    [
        .. typeof(NetlinkReader).Assembly.GetTypes().Where(type => type.Namespace == typeof(NetlinkReader).Namespace && !type.IsNested)
            .SelectMany(type => type.GetMethods(Static)).Where(IsParser).Select(Caller),
    ];

    private static readonly Fuzzer Replies = new(
        "netlink",
        new(
            [
                .. Kinds.SelectMany(kind => new[] { Message(kind, Attributes(0)), Message(kind, Attributes(2)) }),
                .. Expressions.Select(name => Message(
                    (0xa06, 4),
                    Attribute(4, Attribute(1, [.. Attribute(1, Encoding.ASCII.GetBytes(name)), .. Attribute(2, Attributes(1))])))),
            ],
            []),
        Parse);

    private delegate void Parser(NetlinkReader.Message message, ReadOnlySpan<byte> attributes);

    [Fact]
    public void No_reply_makes_a_parser_throw()
    {
        Assert.InRange(Parsers.Count, 12, 100);
        Replies.Run(5000);
    }

    [Fact]
    public void An_attribute_of_any_length_is_no_fault()
    {
        foreach (var kind in Kinds)
        {
            for (var type = 1; type <= 20; type++)
            {
                foreach (var length in (int[])[0, 1, 5])
                    Replies.Check(Message(
                        kind, [.. Attribute(type, new byte[length]), .. Attribute(type, Attribute(1, new byte[length]))]));
            }
        }
    }

    [Fact]
    public void An_error_with_a_negative_length_is_no_fault()
    {
        var error = Message((2, 20), Attributes(0));
        error[23] = 0xfe; // the length of the request that it quotes
        Replies.Check(error);
    }

    private static void Parse(byte[] datagram)
    {
        var reader = new NetlinkReader(datagram);
        while (reader.NextMessage(out var message))
        {
            foreach (var parser in Parsers)
            {
                // Bytes come with or without the header of netfilter, whose length the callers check.
                parser(message, message.Body.Length >= 4 ? message.Body : new byte[4]);
                parser(message, message.Body.Length >= 8 ? message.Body[4..] : new byte[4]);
            }
        }
    }

    /// <summary>Private methods with bytes may rely on checks of their callers, except those that read a whole reply of nft.</summary>
    private static bool IsParser(MethodInfo method) =>
        method.GetParameters().All(p => p.ParameterType.IsValueType || p.IsOut) && !method.Name.Contains('<') && method.GetParameters().Any(
            p => p.ParameterType == typeof(NetlinkReader.Message)
                || (p.ParameterType == typeof(ReadOnlySpan<byte>) && (!method.IsPrivate || method.DeclaringType == typeof(NftDump))));

    /// <summary>Calls the method with zeros for its other parameters. Reflection cannot pass spans.</summary>
    private static Parser Caller(MethodInfo method)
    {
        var caller = new DynamicMethod(
            method.Name, null, [typeof(NetlinkReader.Message), typeof(ReadOnlySpan<byte>)], typeof(NetlinkFuzzTests), skipVisibility: true);
        var code = caller.GetILGenerator();
        foreach (var type in method.GetParameters().Select(p => p.ParameterType))
        {
            if (type == typeof(NetlinkReader.Message) || type == typeof(ReadOnlySpan<byte>))
                code.Emit(type == typeof(NetlinkReader.Message) ? OpCodes.Ldarg_0 : OpCodes.Ldarg_1);
            else
                code.Emit(type.IsByRef ? OpCodes.Ldloca : OpCodes.Ldloc, code.DeclareLocal(type.GetElementType() ?? type));
        }

        code.Emit(OpCodes.Call, method);
        if (method.ReturnType != typeof(void))
            code.Emit(OpCodes.Pop);
        code.Emit(OpCodes.Ret);
        return caller.CreateDelegate<Parser>();
    }

    /// <summary>The header begins as that of an IPv4 route in the main table.</summary>
    private static byte[] Message((ushort Type, int Header) kind, byte[] attributes) =>
    [
        .. BitConverter.GetBytes(16 + kind.Header + attributes.Length), .. BitConverter.GetBytes(kind.Type), 0, 2, .. new byte[8],
        .. new byte[] { 2, 24, 0, 0, 254 }.Concat(new byte[kind.Header]).Take(kind.Header), .. attributes,
    ];

    /// <summary>Attributes of the first types, whose values are four bytes or attributes again.</summary>
    private static byte[] Attributes(int levels) =>
        [.. Enumerable.Range(1, levels == 0 ? 20 : 5).SelectMany(type => Attribute(type, levels == 0 ? [10, 0, 0, 0] : Nested(levels)))];

    private static byte[] Nested(int levels) =>
        [.. Enumerable.Range(1, 3).SelectMany(type => Attribute(type, levels == 1 ? [0, 0, 0, 1] : Nested(levels - 1)))];

    private static byte[] Attribute(int type, byte[] value) =>
    [
        .. BitConverter.GetBytes((ushort)(4 + value.Length)), .. BitConverter.GetBytes((ushort)type), .. value,
        .. new byte[-value.Length & 3],
    ];
}
